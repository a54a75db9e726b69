<?php
// A site that caches pages with Symfony Cache, and keeps sessions, locks and limits in the same cluster. See run.py.
foreach (['Cache', 'HttpFoundation', 'Lock', 'RateLimiter'] as $part) {
    require_once "/usr/share/php/Symfony/Component/$part/autoload.php";
}

require 'Transaction.php';
eval(file_get_contents('symfony_recipe.php'));
eval(file_get_contents('symfony_transaction.php'));

// The adapter reports errors only as warnings.
set_error_handler(fn($level, $message) => throw new ErrorException($message), E_USER_WARNING);

function page($pages, $number, $size)
{
    $item = $pages->getItem("page$number");
    if ($item->isHit()) {
        return str_starts_with($item->get(), "$number ") ? 'hit' : 'error wrong text';
    }
    return $pages->save($item->set("$number " . random_bytes($size))) ? 'miss' : 'error not saved';
}

$transact = function ($name) use ($client, $deleteBoth) {
    $pool = new Symfony\Component\Cache\Adapter\MemcachedAdapter($client, 'kept');
    [$a, $b] = ["a.$name", "b.$name"];
    return $pool->save($pool->getItem($a)->set(1)) && $pool->save($pool->getItem($b)->set(1))
        && $deleteBoth($pool, $a, $b) && !$pool->getItem($a)->isHit() && !$pool->getItem($b)->isHit();
};

while (($line = fgets(STDIN)) !== false) {
    [$command, $name, $size] = explode(' ', trim($line) . ' 0 0');
    try {
        $answer = match ($command) {
            'page' => page($pages, (int) $name, (int) $size),
            'clear' => $pages->clear() ? 'cleared' : 'error not cleared',
            'attempt' => $mayLogIn(urldecode($name)) ? 'passed' : 'denied',
            'lock' => ($held[] = $lock(urldecode($name)))->acquire() ? 'passed' : 'denied', // a lock ends with its object
            'transact' => $transact(urldecode($name)) ? 'changed' : 'missed',
            'keep' => $sessions->write($name, $name)
                && $locks->createLock($name, 3600, false)->acquire()
                && $limits->create($name)->consume(3)->isAccepted() ? 'kept' : 'error not kept',
            'check' => $sessions->read($name) === $name
                && !$locks->createLock($name, 3600, false)->acquire()
                && !$limits->create($name)->consume()->isAccepted() ? 'kept' : 'lost',
        };
    } catch (Exception $e) {
        $answer = 'error ' . str_replace("\n", ' ', $e->getMessage());
    }
    fwrite(STDOUT, "$answer\n");
}
