//! Runs work on untrusted source code in a thread with a very large stack.
//!
//! The stack is large enough for the most deeply nested code that we parse. If the work panics, the
//! caller gets an error and can carry on.

use std::any::Any;
use std::io;
use std::thread;

/// Four times the stack that the worst accepted input needs in a debug build. This only reserves
/// address space; memory is allocated as the stack is used.
pub const STACK_BYTES: usize = 128 << 20;

/// The reason why [`on_a_deep_stack`] returned no result.
#[derive(Debug, thiserror::Error)]
pub enum DeepStackError {
    /// The thread could not be started.
    #[error("this machine could not start a thread with a 128 MiB stack: {0}")]
    NoThread(#[from] io::Error),
    /// The work panicked with this message.
    #[error("this is a bug in the grader; please report it: {0}")]
    Panicked(String),
}

/// Runs `work` in a new thread whose stack is large enough for any code that
/// [`SourceTree::parse`](crate::SourceTree::parse) accepts.
///
/// Fails if the thread cannot be started, or if `work` panics.
pub fn on_a_deep_stack<T: Send>(work: impl FnOnce() -> T + Send) -> Result<T, DeepStackError> {
    let mut result = None;
    spawn_and_join(Box::new(|| result = Some(work())))?;
    Ok(result.expect("the work has returned"))
}

/// Runs `work` in a new thread and waits for it. This is not generic, so that the threading code is
/// compiled once instead of for each caller.
fn spawn_and_join(work: Box<dyn FnOnce() + Send + '_>) -> Result<(), DeepStackError> {
    thread::scope(|scope| {
        let worker = thread::Builder::new()
            .stack_size(STACK_BYTES)
            .spawn_scoped(scope, work)?;
        worker
            .join()
            .map_err(|panic| DeepStackError::Panicked(panic_message(panic.as_ref())))
    })
}

fn panic_message(panic: &(dyn Any + Send)) -> String {
    let text = panic.downcast_ref::<String>().map(String::as_str);
    text.or_else(|| panic.downcast_ref::<&str>().copied())
        .unwrap_or("it panicked")
        .to_owned()
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::{DeepStackError, on_a_deep_stack};

    #[test]
    fn work_that_panics_costs_only_its_own_result() {
        let error = on_a_deep_stack(|| -> u8 { panic!("no room for {}", 7) }).unwrap_err();
        assert_matches!(&error, DeepStackError::Panicked(said) if said == "no room for 7");
        assert_eq!(on_a_deep_stack(|| 8).unwrap(), 8);
    }
}
