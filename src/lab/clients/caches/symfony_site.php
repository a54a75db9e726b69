<?php
// A site that caches pages with Symfony Cache, and keeps sessions and locks in the same cluster. See run.py.
require '/usr/share/php/Symfony/Component/Cache/autoload.php';
require '/usr/share/php/Symfony/Component/Lock/autoload.php';

use Symfony\Component\Cache\Adapter\MemcachedAdapter;
use Symfony\Component\Lock\LockFactory;
use Symfony\Component\Lock\Store\MemcachedStore;

$client = MemcachedAdapter::createConnection("memcached://$argv[1]:11211?poll_timeout=6000");
$pages = new MemcachedAdapter($client, 'pages');
$sessions = new MemcachedAdapter($client, 'sessions');
$locks = new LockFactory(new MemcachedStore($client));

// The adapter reports errors only as warnings.
set_error_handler(fn($level, $message) => throw new ErrorException($message), E_USER_WARNING);

function page($pages, $number, $size)
{
    $item = $pages->getItem("page$number");
    if ($item->isHit()) {
        return str_starts_with($item->get(), "$number ") ? 'hit' : 'error wrong text';
    }
    // A deployment "clears" the cache by changing the prefix of its keys, and leaves the old items behind.
    if ($number % 200 === 0) {
        $pages->clear();
    }
    return $pages->save($item->set("$number " . random_bytes($size))) ? 'miss' : 'error not saved';
}

while (($line = fgets(STDIN)) !== false) {
    [$command, $name, $size] = explode(' ', trim($line) . ' 0');
    try {
        $answer = match ($command) {
            'page' => page($pages, (int) $name, (int) $size),
            'keep' => $sessions->save($sessions->getItem($name)->set($name))
                && $locks->createLock($name, 3600, false)->acquire() ? 'kept' : 'error not kept',
            'check' => $sessions->getItem($name)->get() === $name
                && !$locks->createLock($name, 3600, false)->acquire() ? 'kept' : 'lost',
        };
    } catch (Exception $e) {
        $answer = 'error ' . str_replace("\n", ' ', $e->getMessage());
    }
    fwrite(STDOUT, "$answer\n");
}
