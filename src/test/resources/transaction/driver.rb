# frozen_string_literal: true

# Commits a transaction for each line of the input. TransactionFilesIT explains the lines.
require 'ringleader'

def argument(client, word)
  kind, text = word.split(':', 2)
  return Integer(text) if kind == 'number'

  data = [text].pack('H*')
  return client.get_cas(data).last if kind == 'id'

  kind == 'bytes' ? data : data.force_encoding('UTF-8')
end

$stdout.sync = true
Dalli.logger.level = Logger::FATAL
$stdin.each_line(chomp: true) do |line|
  name, *commands = line.split(';')
  client = Dalli::Client.new("127.0.0.1:#{ARGV[0]}", socket_timeout: 30, namespace: ('app' if name == 'prefix'))
  transaction = Ringleader::Transaction.new(client)
  commands.map(&:split).each { |verb, *words| transaction.public_send(verb, *words.map { argument(client, _1) }) }
  puts(name == 'quiet' ? client.multi { transaction.commit } : transaction.commit)
rescue ArgumentError, Dalli::DalliError => e
  puts "#{e.is_a?(ArgumentError) ? 'refused' : 'failed'} #{e.message.dump}"
ensure
  client.close
end
