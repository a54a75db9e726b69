<?php
require __DIR__ . '/trial.php';

function client($settings)
{
    if ($settings === 'defaults') {
        $cache = new Memcache();
        $cache->addServer('10.0.0.1', 11211);
        $cache->addServer('10.0.0.2', 11211);
        $cache->addServer('10.0.0.3', 11211);
        return $cache;
    }
    // page: begin
    ini_set('memcache.redundancy', 1);  // or in php.ini
    ini_set('memcache.allow_failover', 1);
    $cache = new Memcache();
    foreach (['10.0.0.1', '10.0.0.2', '10.0.0.3'] as $node) {
        $cache->addServer($node, 11211, true, 1, 6, 60);  // persistent, weight 1, timeout 6 s, retried after 60 s
    }
    // page: end
    return $cache;
}

serve(
    fn($key, $value) => client($argv[1])->set($key, $value),
    // it has the same answer for a miss and for an error
    fn($key) => (($value = client($argv[1])->get($key)) === false ? null : $value),
    fn() => error_get_last()['message'] ?? 'not stored'
);
