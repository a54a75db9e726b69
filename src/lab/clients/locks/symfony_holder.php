<?php
// Takes and releases locks with Symfony Lock, as run.py says.
require '/usr/share/php/Symfony/Component/Lock/autoload.php';

use Symfony\Component\Lock\LockFactory;
use Symfony\Component\Lock\Store\MemcachedStore;

// page: begin
$client = new Memcached();
$client->setOptions([Memcached::OPT_POLL_TIMEOUT => 6000, Memcached::OPT_RETRY_TIMEOUT => 1]);
$client->addServer('127.0.0.1', 11211);
$factory = new LockFactory(new MemcachedStore($client));
// page: end

$held = [];
while (($line = fgets(STDIN)) !== false) {
    [$command, $name] = explode(' ', trim($line));
    try {
        if ($command === 'lock') {
            $held[$name] = $factory->createLock($name, 600, false);
            $answer = $held[$name]->acquire() ? 'taken' : 'busy';
        } else {
            $held[$name]->release();
            $answer = 'released';
        }
    } catch (Exception $e) {
        $answer = 'error ' . str_replace("\n", ' ', $e->getMessage());
    }
    fwrite(STDOUT, "$answer\n");
}
