# Carries out on a client what the trial says, line by line: set KEY VALUE, get KEY.
def serve(set, get)
  $stdout.sync = true
  while (line = $stdin.gets)
    command, key, value = line.split
    begin
      if command == 'set'
        puts set.call(key, value) ? 'ok' : 'error not stored'
      else
        found = get.call(key)
        puts found ? "value #{found}" : 'miss'
      end
    rescue StandardError => e
      puts "error #{e.class} #{e.message.tr("\n", ' ')}"
    end
  end
end
