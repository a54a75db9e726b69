require 'dalli'
require_relative 'trial'

Dalli.logger.level = Logger::FATAL
if ARGV[0] == 'defaults'
  client = Dalli::Client.new(['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'])
else
  # page: begin
  client = Dalli::Client.new(['10.0.0.1:11211', '10.0.0.2:11211', '10.0.0.3:11211'], socket_timeout: 6)
  # page: end
end

serve(->(key, value) { client.set(key, value, nil, raw: true) }, ->(key) { client.get(key, raw: true) })
