<?php
// Executes the commands of users.py with a client library. Each line is a request of its own, as in a web server.
// $execute takes the words of a line. It returns false or null for a miss or a refusal, and may throw an exception.
function serve(callable $execute)
{
    while (($line = fgets(STDIN)) !== false) {
        [$command, $key, $value] = explode(' ', trim($line)) + [2 => null];
        try {
            $result = $execute($command, $key, $value);
            $answer = in_array($command, ['get', 'visit']) ? ($result ? "value $result" : 'miss') : ($result ? 'ok' : 'refused');
        } catch (Exception $e) {
            $answer = 'error ' . $e->getMessage();
        }
        fwrite(STDOUT, str_replace("\n", ' ', $answer) . "\n");
    }
}
