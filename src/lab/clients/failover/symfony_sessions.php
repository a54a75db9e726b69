<?php
require __DIR__ . '/trial.php';
require '/usr/share/php/Symfony/Component/Cache/autoload.php';
require '/usr/share/php/Symfony/Component/HttpFoundation/autoload.php';

use Symfony\Component\HttpFoundation\Session\Session;
use Symfony\Component\HttpFoundation\Session\Storage\Handler\SessionHandlerFactory;
use Symfony\Component\HttpFoundation\Session\Storage\NativeSessionStorage;

// framework.session.handler_id
$handlerId = $argv[1] === 'defaults' ? 'memcached://127.0.0.1:11211' : 'memcached://127.0.0.1:11211?poll_timeout=6000&retry_timeout=0';

serve(function ($command, $cookie) use ($handlerId) {
    $session = new Session(new NativeSessionStorage([], SessionHandlerFactory::createHandler($handlerId)));
    $session->setId($cookie);
    $session->set('visits', $visits = $session->get('visits', 0) + 1);
    $session->save();
    return "{$session->getId()} $visits";
});
