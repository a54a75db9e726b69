<?php
// A site that caches pages with Symfony Cache, and keeps sessions, locks and limits in the same cluster. See run.py.
foreach (['Cache', 'HttpFoundation', 'Lock', 'RateLimiter'] as $part) {
    require "/usr/share/php/Symfony/Component/$part/autoload.php";
}

use Symfony\Component\Cache\Adapter\MemcachedAdapter;
use Symfony\Component\HttpFoundation\Session\Storage\Handler\MemcachedSessionHandler;
use Symfony\Component\Lock\LockFactory;
use Symfony\Component\Lock\Store\MemcachedStore;
use Symfony\Component\RateLimiter\RateLimiterFactory;
use Symfony\Component\RateLimiter\Storage\CacheStorage;

$client = MemcachedAdapter::createConnection("memcached://$argv[1]:11211?poll_timeout=6000");
$pages = new MemcachedAdapter($client, 'pages');
$sessions = new MemcachedSessionHandler($client, ['expiretime' => 3600]);
$locks = new LockFactory(new MemcachedStore($client));
$limits = new RateLimiterFactory(
    ['id' => 'login', 'policy' => 'fixed_window', 'limit' => 1, 'interval' => '1 hour'],
    new CacheStorage(new MemcachedAdapter($client, 'limits'))
);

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

while (($line = fgets(STDIN)) !== false) {
    [$command, $name, $size] = explode(' ', trim($line) . ' 0 0');
    try {
        $answer = match ($command) {
            'page' => page($pages, (int) $name, (int) $size),
            'clear' => $pages->clear() ? 'cleared' : 'error not cleared',
            'keep' => $sessions->write($name, $name)
                && $locks->createLock($name, 3600, false)->acquire()
                && $limits->create($name)->consume()->isAccepted() ? 'kept' : 'error not kept',
            'check' => $sessions->read($name) === $name
                && !$locks->createLock($name, 3600, false)->acquire()
                && !$limits->create($name)->consume()->isAccepted() ? 'kept' : 'lost',
        };
    } catch (Exception $e) {
        $answer = 'error ' . str_replace("\n", ' ', $e->getMessage());
    }
    fwrite(STDOUT, "$answer\n");
}
