//! Limits how much of its own output the student's code shows in `play` and `why`.
//!
//! The code runs in this process, and prints to the same terminal as the game. So while it runs,
//! both output streams lead into a pipe, and a thread passes the first lines on. This works only on
//! Unix. Other systems show everything.

use std::fs::File;
use std::io::{self, Write};
use std::sync::OnceLock;

/// Copies of the standard output and standard error that the process began with.
static STREAMS: OnceLock<[File; 2]> = OnceLock::new();

/// Writes a line to standard error, even while the output is limited.
pub(crate) fn report_error(text: &str) {
    // A test harness would keep what `eprintln!` prints.
    let _ = match STREAMS.get() {
        Some([_, stderr]) => writeln!(&*stderr, "{text}"),
        None => writeln!(io::stderr(), "{text}"),
    };
}

#[cfg(unix)]
pub(crate) use unix::{enable_limit, limited};

#[cfg(not(any(unix, target_family = "wasm")))]
pub(crate) fn enable_limit() {}

#[cfg(not(any(unix, target_family = "wasm")))]
pub(crate) fn limited<T>(work: impl FnOnce() -> T) -> T {
    work()
}

#[cfg(unix)]
mod unix {
    use std::fs::File;
    use std::io::{self, BufRead, BufReader, Read, Write};
    use std::os::fd::{AsFd, AsRawFd, BorrowedFd};

    use super::STREAMS;

    const MAX_LINES: usize = 40;
    const MAX_LINE_BYTES: u64 = 500;
    const MAX_BYTES: usize = 4_000;
    const NOTE: &str = "… Your code prints more than is shown here. `cargo xtask replay` keeps \
        the whole output of a story or a saved game.";

    /// Makes [`limited`] take effect. Only a program may call this, because the tests of a package
    /// share their streams.
    pub(crate) fn enable_limit() {
        let copy = |stream: BorrowedFd<'_>| stream.try_clone_to_owned().map(File::from);
        if let (Ok(stdout), Ok(stderr)) = (copy(io::stdout().as_fd()), copy(io::stderr().as_fd())) {
            let _ = STREAMS.set([stdout, stderr]);
        }
    }

    /// Does `work`, and shows only the beginning of what it prints.
    pub(crate) fn limited<T>(work: impl FnOnce() -> T) -> T {
        let (Some([stdout, stderr]), Ok((reader, writer))) = (STREAMS.get(), io::pipe()) else {
            return work();
        };
        std::thread::scope(|scope| {
            scope.spawn(move || {
                let mut reader = BufReader::new(reader);
                // If the terminal is gone, the game's next output reports it.
                let _ = forward_first_lines(&mut reader, stdout);
                let _ = io::copy(&mut reader, &mut io::sink());
            });
            redirect([writer.as_fd(); 2]);
            drop(writer);
            // This closes the pipe, and so ends the thread, even if `work` panics.
            let _restore = Restore([stdout.as_fd(), stderr.as_fd()]);
            work()
        })
    }

    struct Restore<'a>([BorrowedFd<'a>; 2]);

    impl Drop for Restore<'_> {
        fn drop(&mut self) {
            redirect(self.0);
        }
    }

    /// Makes standard output and standard error lead to these two files.
    #[expect(unsafe_code, reason = "the standard library cannot replace a stream")]
    fn redirect([stdout, stderr]: [BorrowedFd<'_>; 2]) {
        unsafe extern "C" {
            fn dup2(from: i32, to: i32) -> i32;
        }
        let _ = io::stdout().flush();
        // SAFETY: all four descriptors are open, and `dup2` replaces a standard stream without ever
        // leaving it closed.
        unsafe {
            dup2(stdout.as_raw_fd(), io::stdout().as_raw_fd());
            dup2(stderr.as_raw_fd(), io::stderr().as_raw_fd());
        }
    }

    fn forward_first_lines(prints: &mut impl BufRead, mut out: impl Write) -> io::Result<()> {
        let mut lines = 0;
        let mut bytes = 0;
        while !prints.fill_buf()?.is_empty() {
            if lines == MAX_LINES || bytes >= MAX_BYTES {
                return writeln!(out, "{NOTE}");
            }
            let mut line = Vec::new();
            bytes += prints.take(MAX_LINE_BYTES).read_until(b'\n', &mut line)?;
            lines += 1;
            let is_cut =
                line.pop_if(|last| *last == b'\n').is_none() && prints.skip_until(b'\n')? > 1;
            let end = if is_cut { " …" } else { "" };
            writeln!(out, "{}{end}", String::from_utf8_lossy(&line))?;
        }
        Ok(())
    }
}
