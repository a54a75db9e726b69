# Takes the lines that an application has in config/environments/production.rb.
Settings = Struct.new(:cache_store, :session_options) do
  def session_store(_name, **options)
    self.session_options = options
  end
end
