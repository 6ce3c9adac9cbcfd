//! The names that these types had in earlier releases.

pub use super::batch::BatchError as BatchFault;
pub use super::build_context::BuildContext as Kit;
pub use super::debug_build::ReplayError as ReplayFault;
pub use super::judge::{BuildError as BuildFault, BuildRequest as Order, TestBinary as Ready};
pub use super::prepared::PreparedError as PreparedFault;
