<?php
require __DIR__ . '/trial.php';

function client($settings)
{
    if ($settings !== 'recipe') {
        $cache = new Memcache();
        $settings === 'timeout' ? $cache->addServer('127.0.0.1', 11211, true, 1, 6, 0) : $cache->addServer('127.0.0.1', 11211);
        return $cache;
    }
    // page: begin
    ini_set('memcache.allow_failover', 0);  // or in php.ini
    $cache = new Memcache();
    $cache->addServer('127.0.0.1', 11211, false, 1, 6, 0);  // HAProxy, not persistent, weight 1, timeout 6 s, never left out
    // page: end
    return $cache;
}

serve(fn($command, $key, $value) => match ($command) {
    'set', 'add' => client($argv[1])->$command($key, $value),
    'incr' => client($argv[1])->increment($key),
    'get' => client($argv[1])->get($key),
});
