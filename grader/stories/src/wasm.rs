//! The entry points of a simulation that is compiled to WebAssembly for the book, where it only
//! answers the page's requests.

use std::cell::RefCell;
use std::io;
use std::path::Path;
use std::process::ExitCode;

use crate::page::Service;
use crate::playable::Playable;
use crate::steered::Protocol;

thread_local! {
    static SERVICE: RefCell<Option<Service>> = const { RefCell::new(None) };
}

/// The program of one exercise.
pub struct Program(Protocol);

impl Program {
    /// Creates the program. It ignores the package's folder, because the page sends the stories.
    #[must_use]
    pub fn new<P: Playable>(_package: &Path) -> Self {
        Self(Protocol::new::<P>())
    }

    /// Answers the first request.
    #[must_use]
    pub fn main(&self) -> ExitCode {
        SERVICE.set(Some(Service::new(self.0, Path::new(""))));
        answer_request();
        // Errors are part of the answer. The page treats any other exit code as a crash.
        ExitCode::SUCCESS
    }
}

/// Answers the request on the standard input. A worker cannot wait for input, so `main` returns
/// after the first request, and the page calls this function for each later one.
#[expect(unsafe_code, reason = "an export needs a fixed name")]
#[unsafe(no_mangle)]
pub extern "C" fn answer_request() {
    SERVICE.with_borrow_mut(|service| {
        let service = service.as_mut().expect("`main` runs first");
        let answered = service.respond(&mut io::stdin().lock(), &mut io::stdout());
        answered.expect("the page provides both streams");
    });
}
