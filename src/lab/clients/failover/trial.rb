# Executes the commands of users.py with a client library.
def serve(get:, visit: nil, **writes)
  $stdout.sync = true
  while (line = $stdin.gets)
    command, key, *value = line.split
    begin
      if writes.key?(command.to_sym)
        puts writes.fetch(command.to_sym).call(key, *value) ? 'ok' : 'refused'
      else
        found = (command == 'get' ? get : visit).call(key)
        puts found ? "value #{found}" : 'miss'
      end
    rescue StandardError => e
      puts "error #{e.class} #{e.message.tr("\n", ' ')}"
    end
  end
end
