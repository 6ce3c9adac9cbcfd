//! Functions that only programs written for an earlier release call.

use std::sync::LazyLock;

use crate::rerun::{Crash, Finished};

impl Finished {
    /// Returns an explanation if the process crashed because it ran out of stack or memory.
    #[must_use]
    pub fn crash(&self) -> Option<&'static str> {
        static STACK: LazyLock<String> = LazyLock::new(|| Crash::StackOverflow.explain(None));
        static MEMORY: LazyLock<String> = LazyLock::new(|| Crash::OutOfMemory.explain(None));
        Some(match self.crash_kind()? {
            Crash::StackOverflow => STACK.as_str(),
            Crash::OutOfMemory => MEMORY.as_str(),
        })
    }
}
