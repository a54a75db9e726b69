<?php
require __DIR__ . '/trial.php';
require '/usr/share/php/Symfony/Component/Cache/autoload.php';

use Symfony\Component\Cache\Adapter\MemcachedAdapter;

function cache($settings)
{
    $provider = match ($settings) {
        'defaults' => 'memcached://127.0.0.1:11211',
        'timeout', 'recipe' => 'memcached://127.0.0.1:11211?poll_timeout=6000&retry_timeout=0',
        'inspector' => 'memcached://10.0.0.2:11211?poll_timeout=6000',
    };
    return new MemcachedAdapter(MemcachedAdapter::createConnection($provider));
}

// the adapter would print a warning for each error
error_reporting(E_ALL & ~E_USER_WARNING);
serve(function ($command, $key, $value) use ($argv) {
    $cache = cache($argv[1]);
    $item = $cache->getItem($key);
    return $command === 'get' ? $item->get() : $cache->save($item->set($value));
});
