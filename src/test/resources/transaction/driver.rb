# frozen_string_literal: true

# Commits a transaction for each line of the input. TransactionDriver explains the lines.
require 'ringleader'
require 'timeout'

def argument(client, word)
  kind, text = word.split(':', 2)
  return Integer(text) if kind == 'number'

  data = [text].pack('H*')
  return client.get_cas(data).last if kind == 'id'

  kind == 'bytes' ? data : data.force_encoding('UTF-8')
end

def call(client, transaction, verb, *words)
  options = words.delete('uncompressed:') ? { uncompressed: true } : {}
  arguments = words.map { argument(client, _1) }
  return client.set(*arguments, 0, raw: true) if verb == 'plainSet'

  transaction.public_send(verb, *arguments, **options)
end

def commit_until_next_line(transaction)
  task = Thread.new { transaction.commit }
  $stdin.gets(chomp: true) == 'cancel' && task.kill.join ? 'cancelled' : task.value
end

def commit(name, client, transaction)
  case name
  when 'quiet' then client.multi { transaction.commit }
  when 'cancelled' then commit_until_next_line(transaction)
  when 'interrupted' then Timeout.timeout(1) { transaction.commit }
  else transaction.commit
  end
end

OPTIONS = { 'prefix' => { namespace: 'app' }, 'uncompressed' => { compress: false } }.freeze
clients = Hash.new do |known, name|
  known[name] = Dalli::Client.new("127.0.0.1:#{ARGV[0]}", socket_timeout: 30, **OPTIONS.fetch(name, {}))
end

$stdout.sync = true
Dalli.logger.level = Logger::FATAL
$stdin.each_line(chomp: true) do |line|
  name, *commands = line.split(';')
  client = clients[name]
  transaction = Ringleader::Transaction.new(client)
  commands.each { |command| call(client, transaction, *command.split) }
  puts commit(name, client, transaction)
rescue ArgumentError, Dalli::DalliError, Timeout::Error => e
  puts "#{e.is_a?(ArgumentError) ? 'refused' : 'failed'} #{e.message.dump}"
end
