<?php

// Commits a transaction for each line of the input. TransactionFilesIT explains the lines.

require 'Transaction.php';

$options = [
    'text' => [],
    'binary' => [Memcached::OPT_BINARY_PROTOCOL => true],
    'prefix' => [Memcached::OPT_PREFIX_KEY => 'app:'],
    'noreply' => [Memcached::OPT_NOREPLY => true],
    'buffer' => [Memcached::OPT_BUFFER_WRITES => true],
];
$argument = function (Memcached $client, string $word) {
    [$kind, $text] = explode(':', $word);
    return match ($kind) {
        'number' => (int) $text,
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
    try {
        $transaction = new Ringleader\Transaction($client);
        foreach ($commands as $command) {
            $words = explode(' ', $command);
            $verb = array_shift($words);
            $transaction->$verb(...array_map(fn($word) => $argument($client, $word), $words));
        }
        $answer = json_encode($transaction->commit());
    } catch (InvalidArgumentException | TypeError $error) {
        $answer = 'refused ' . json_encode($error->getMessage());
    } catch (RuntimeException $error) {
        $answer = 'failed ' . json_encode($error->getMessage());
    }
    echo $client->getOption(Memcached::OPT_COMPRESSION) ? $answer : 'compression has stayed off', "\n";
}
