<?php
require __DIR__ . '/trial.php';

function client($settings)
{
    if ($settings !== 'recipe') {
        $cache = new Memcached();
        $cache->setOptions($settings === 'timeout' ? [Memcached::OPT_POLL_TIMEOUT => 6000, Memcached::OPT_RETRY_TIMEOUT => 0] : []);
        $cache->addServer('127.0.0.1', 11211);
        return $cache;
    }
    // page: begin
    // the name keeps connections, and what is known of dead nodes, from request to request
    $cache = new Memcached('ringleader');
    if (!$cache->getServerList()) {
        $cache->setOptions([
            Memcached::OPT_DISTRIBUTION => Memcached::DISTRIBUTION_CONSISTENT,  // without it, a dead node is not left out
            Memcached::OPT_REMOVE_FAILED_SERVERS => true,
            Memcached::OPT_SERVER_FAILURE_LIMIT => 1,
            Memcached::OPT_RETRY_TIMEOUT => 1,
            Memcached::OPT_DEAD_TIMEOUT => 10,
            Memcached::OPT_CONNECT_TIMEOUT => 1000,
            Memcached::OPT_POLL_TIMEOUT => 6000,
        ]);
        $cache->addServers([['10.0.0.1', 11211], ['10.0.0.2', 11211], ['10.0.0.3', 11211]]);
    }
    // page: end
    return $cache;
}

serve(function ($command, $key, $value) use ($argv) {
    $cache = client($argv[1]);
    $result = match ($command) {
        'set', 'add' => $cache->$command($key, $value),
        'incr' => $cache->increment($key),
        'get' => $cache->get($key),
    };
    if (!in_array($cache->getResultCode(), [Memcached::RES_SUCCESS, Memcached::RES_NOTFOUND, Memcached::RES_NOTSTORED])) {
        throw new RuntimeException($cache->getResultMessage());
    }
    return $result;
});
