# frozen_string_literal: true

# Ringleader's transactions for Dalli. Copy this file into your application. Apache License 2.0.
require 'dalli'

module Ringleader
  # Collects commands, and sends them in one request. An invalid key or number raises an error, and adds no command.
  #
  # A command that stores a value also replaces the expiry and the flags of the item. An exptime of 0 means forever.
  # Above 30 days, an exptime is a Unix time, except for once.
  # Values are strings, as with "raw: true". Give each cas id as get_cas has returned it.
  class Transaction
    def initialize(client)
      @client = client
      @options = client.instance_variable_get(:@options)
      @commands = ''.b
    end

    def set(key, value, exptime, flags = 0) = store('set', key, value, exptime, flags)
    def add(key, value, exptime, flags = 0) = store('add', key, value, exptime, flags)
    def replace(key, value, exptime, flags = 0) = store('replace', key, value, exptime, flags)
    def cas(key, value, cas_id, exptime, flags = 0) = store('cas', key, value, exptime, flags, real_id(cas_id))
    def append(key, value) = store('append', key, value, 0, 0)
    def prepend(key, value) = store('prepend', key, value, 0, 0)
    def incr(key, amount) = command('incr', key, amount)
    def decr(key, amount) = command('decr', key, amount)
    def touch(key, exptime) = command('touch', key, exptime)
    def delete(key) = command('delete', key)
    def check(key, cas_id) = command('check', key, real_id(cas_id))
    def once(name, exptime) = command('once', name, exptime)

    # Returns true for STORED and false for NOT_STORED. After an exception, the transaction may take effect or not.
    def commit
      raise ArgumentError, 'A transaction needs a client without a namespace.' if @options[:namespace]
      raise ArgumentError, 'A transaction cannot be in a quiet block.' if Thread.current[:dalli_multi]

      @client.append('ringleader:transaction', @commands) ? true : false
    end

    private

    # With the binary protocol, Dalli swaps the bytes of a cas id.
    def real_id(cas_id)
      return cas_id if Dalli::VERSION.to_i >= 5 || @options[:protocol].to_s == 'meta'

      [cas_id].pack('Q').unpack1('Q>')
    end

    def store(verb, key, value, exptime, flags, *cas_id)
      command(verb, key, flags, exptime, value.bytesize, *cas_id)
      @commands << value.b << "\r\n"
      self
    end

    def command(verb, key, *numbers)
      unless key.b.match?(/\A[^\x00-\x20\x7f]{1,250}\z/n)
        raise ArgumentError, "A key needs 1 to 250 bytes, without spaces or control characters: #{key.inspect}"
      end
      unless numbers.all? { |number| number.is_a?(Integer) && number >= 0 }
        raise ArgumentError, "Each number must be an integer, and not negative: #{numbers}"
      end

      @commands << [verb, key.b, *numbers].join(' ') << "\r\n"
      self
    end
  end
end
