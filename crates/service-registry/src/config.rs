//! The settings of a registry.

/// The settings of a registry. The defaults are in brackets.
#[derive(Debug, Clone)]
pub struct RegistryConfig {
    /// How many watchers may name the same key (100).
    pub max_watchers_per_key: usize,
    /// How many responses a watcher's queue holds (1,000).
    pub event_buffer_size: usize,
    /// The time between two automatic compactions (3,600).
    pub compaction_interval_secs: u64,
    /// Automatic compaction keeps a state for at least this long after it was replaced (86,400).
    pub revision_retention_secs: u64,
    /// The shortest TTL that a lease can have (5).
    pub min_lease_ttl_secs: u64,
    /// The time between two requests of a health check (10).
    pub health_check_interval_secs: u64,
}

impl Default for RegistryConfig {
    fn default() -> Self {
        Self {
            max_watchers_per_key: 100,
            event_buffer_size: 1000,
            compaction_interval_secs: 3600,
            revision_retention_secs: 86400,
            min_lease_ttl_secs: 5,
            health_check_interval_secs: 10,
        }
    }
}
