<?php

// Commits a transaction for each line of the input. TransactionDriver explains the lines.

require 'Transaction.php';

$options = [
    'text' => [],
    'binary' => [Memcached::OPT_BINARY_PROTOCOL => true],
    'uncompressed' => [Memcached::OPT_COMPRESSION => false],
    'impatient' => [Memcached::OPT_POLL_TIMEOUT => 1000],
    'prefix' => [Memcached::OPT_PREFIX_KEY => 'app:'],
    'noreply' => [Memcached::OPT_NOREPLY => true],
    'buffer' => [Memcached::OPT_BUFFER_WRITES => true],
];
$argument = function (Memcached $client, string $word) {
    [$kind, $text] = explode(':', $word);
    return match ($kind) {
        'number' => (int) $text,
        'uncompressed' => true,
        'id' => $client->get(hex2bin($text), null, Memcached::GET_EXTENDED)['cas'],
        default => hex2bin($text),
    };
};
set_error_handler(fn($level, $message) => throw new ErrorException($message));

while (($line = fgets(STDIN)) !== false) {
    $commands = explode(';', trim($line));
    $client = new Memcached();
    $client->setOptions($options[array_shift($commands)] + [Memcached::OPT_POLL_TIMEOUT => 30000]);
    $client->addServer('127.0.0.1', (int) $argv[1]);
    $compresses = $client->getOption(Memcached::OPT_COMPRESSION);
    try {
        $transaction = new Ringleader\Transaction($client);
        foreach ($commands as $command) {
            $words = explode(' ', $command);
            $verb = array_shift($words);
            $arguments = array_map(fn($word) => $argument($client, $word), $words);
            $verb === 'plainSet' ? $client->set(...$arguments) : $transaction->$verb(...$arguments);
        }
        $answer = json_encode($transaction->commit());
    } catch (LogicException | TypeError $error) {
        $answer = 'refused ' . json_encode($error->getMessage());
    } catch (RuntimeException $error) {
        $answer = 'failed ' . json_encode($error->getMessage());
    }
    echo $client->getOption(Memcached::OPT_COMPRESSION) === $compresses ? $answer : 'compression has changed', "\n";
}
