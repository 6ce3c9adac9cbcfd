//! Implementations that use real files and sockets. Only programs should use them.

mod disk;
mod peers;
mod store;

pub use disk::FileDisk;
pub use peers::HttpPeers;
pub use store::FileStore;
