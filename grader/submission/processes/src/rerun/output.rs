//! Parses a test's output into the calls that `testbed` prints, the student's own output, and
//! panics.

use std::path::Path;

use source::Place;

use super::{Conclusion, END_MARK};

const CALL_MARK: &str = "▶ ";

/// A line of a [`Transcript`].
#[derive(Debug, PartialEq, Eq)]
pub enum Line {
    /// A call into the student's code: the node or the call's number, and a description of the
    /// call.
    Call(String, String),
    /// A line that the student's code printed.
    Print(String),
}

/// A panic, as Rust's default hook prints it.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Panic {
    /// The location of the panic as `file:line`, with `/` as the path separator.
    pub place: String,
    /// The panic message, without a final line break.
    pub message: String,
    /// The backtrace's frames in the student's code, innermost first. Paths are relative to the
    /// folder of the crates.
    pub frames: Vec<Place>,
}

impl Panic {
    /// Whether the student's code, or a library that it called, panicked. A test's failed assertion
    /// does not count.
    pub fn is_students(&self) -> bool {
        let is_in = |folder: &str| format!("/{}", self.place).contains(folder);
        let is_in_a_test = ["/public/", "/simulation/", "/hidden/s0/"]
            .into_iter()
            .any(is_in);
        let is_in_a_crate = self.place.strip_prefix("crates/").is_some_and(is_own);
        let is_innermost = |frame: &Place| {
            self.place
                .ends_with(&format!("{}:{}", frame.file, frame.line))
        };
        self.frames.first().is_some_and(is_innermost)
            || !is_in_a_test && (is_in_a_crate || !self.frames.is_empty())
    }
}

/// The parsed output of a test.
#[derive(Debug, Default)]
pub struct Transcript {
    /// The calls and printed lines in order, without the messages of the runtime and the test
    /// harness.
    pub lines: Vec<Line>,
    /// The panics, in the order in which they happened.
    pub panics: Vec<Panic>,
    /// The summary that a simulation prints after its runs.
    conclusion: Option<Conclusion>,
}

/// Which part of a panic's report the next line belongs to.
#[derive(PartialEq)]
enum PanicSection {
    Outside,
    Message,
    Backtrace,
    /// The frames from `main` onwards. The grader added that function to the student's `lib.rs`.
    RestOfBacktrace,
}

impl Transcript {
    /// Parses a test's `output`. `crates` is the folder of the student's crates, as it appears in
    /// backtraces.
    pub fn read(output: &str, crates: &Path) -> Self {
        let output = output.trim_prefix("\nrunning 1 test\n");
        let output = output
            .split(".\ntest result: ok. ")
            .next()
            .unwrap_or_default();
        let mut transcript = Self::default();
        let mut section = PanicSection::Outside;
        let mut lines = output.lines();
        while let Some(line) = lines.next() {
            if line == END_MARK {
                transcript.conclusion = Some(Conclusion::read(lines));
                break;
            }
            if line.ends_with(" --- FAILED") {
                break;
            }
            section = transcript.add_line(line, section, crates);
        }
        transcript.drop_empty_lines();
        for panic in &mut transcript.panics {
            panic.message.truncate(panic.message.trim_end().len());
        }
        transcript
    }

    /// Records a line that appears in `section`, and returns the section of the next line.
    fn add_line(&mut self, line: &str, section: PanicSection, crates: &Path) -> PanicSection {
        if let Some(place) = panic_place(line) {
            // The panic hook prints an empty line first.
            self.drop_empty_lines();
            self.panics.push(Panic {
                place,
                ..Panic::default()
            });
            return PanicSection::Message;
        }
        if line == "stack backtrace:" {
            return PanicSection::Backtrace;
        }
        if is_runtime_message(line) {
            return PanicSection::Outside;
        }
        // A call can start in the middle of a line, after output from `print!`.
        let announced = line.split_once(CALL_MARK);
        let announced = announced.and_then(|(print, call)| Some((print, call.split_once(": ")?)));
        match (section, self.panics.last_mut(), announced) {
            (PanicSection::Message, Some(panic), _) if !line.starts_with(CALL_MARK) => {
                panic.message.extend([line, "\n"]);
                return PanicSection::Message;
            }
            (PanicSection::RestOfBacktrace, _, None) if line.starts_with(' ') => {
                return PanicSection::RestOfBacktrace;
            }
            (PanicSection::Backtrace, panic, None) if line.starts_with(' ') => {
                if line.ends_with("::main") || line.contains("::main::h") {
                    return PanicSection::RestOfBacktrace;
                }
                if let Some(panic) = panic {
                    panic.frames.extend(own_frame(line, crates));
                }
                return PanicSection::Backtrace;
            }
            (_, _, Some((print, (node, call)))) => {
                if !print.is_empty() {
                    self.lines.push(Line::Print(print.to_owned()));
                }
                self.lines
                    .push(Line::Call(node.to_owned(), call.to_owned()));
            }
            _ => self.lines.push(Line::Print(line.to_owned())),
        }
        PanicSection::Outside
    }

    fn drop_empty_lines(&mut self) {
        let is_empty =
            |line: &mut Line| matches!(line, Line::Print(text) if text.trim().is_empty());
        while self.lines.pop_if(is_empty).is_some() {}
    }

    /// Returns the first panic in the student's code. Later panics, including the test's own, are
    /// only its consequences.
    pub fn students_panic(&self) -> Option<&Panic> {
        self.panics.iter().find(|panic| panic.is_students())
    }

    pub(super) fn has_calls(&self) -> bool {
        self.lines.iter().any(|line| matches!(line, Line::Call(..)))
    }

    /// Returns the conclusion of a simulation. That of a test is its last panic.
    pub(super) fn conclusion(&self) -> Conclusion {
        let last_panic = self.panics.last().map(|panic| panic.message.clone());
        self.conclusion.clone().unwrap_or(Conclusion {
            report: last_panic.unwrap_or_default(),
            ..Conclusion::default()
        })
    }
}

/// Extracts `file:line` from `thread 'name' panicked at file:line:column:`.
fn panic_place(line: &str) -> Option<String> {
    let (_, place) = line.strip_prefix("thread '")?.split_once(" panicked at ")?;
    let (place, _column) = place.trim_end().strip_suffix(':')?.rsplit_once(':')?;
    Some(place.replace('\\', "/").replace("/src/../", "/"))
}

fn is_runtime_message(line: &str) -> bool {
    let starts = [
        "memory allocation of ",
        "note: run with `RUST_BACKTRACE",
        "fatal runtime error: ",
    ];
    starts.iter().any(|start| line.starts_with(start)) || line.ends_with("has overflowed its stack")
}

/// Extracts the location from a line of a Rust or gdb backtrace, if it is in the student's sources.
pub(super) fn own_frame(line: &str, crates: &Path) -> Option<Place> {
    let folder = format!(" at {}/", crates.display()).replace('\\', "/");
    let line = line.replace('\\', "/");
    let mut parts = line.split_once(&folder)?.1.split(':');
    let file = parts.next()?;
    let line = parts.next()?.trim().parse().ok()?;
    let column = parts.next().and_then(|column| column.trim().parse().ok());
    is_own(file).then(|| Place::new(file, line, column.unwrap_or(0)))
}

/// Whether this `file` in the folder of the crates is a source of the student's. That folder also
/// has `test-kit`, whose panic hook is at the top of every backtrace.
fn is_own(file: &str) -> bool {
    file.split('/').nth(1) == Some("src")
        && !file.contains("/../")
        && !file.starts_with("test-kit/")
}

#[cfg(test)]
mod tests {
    use super::{Line, Place, Transcript};

    fn read(output: &str) -> Transcript {
        Transcript::read(output, "/w/crates".as_ref())
    }

    #[test]
    fn prints_stand_below_their_call_without_the_harness_and_the_panic() {
        let transcript = read(
            "\nrunning 1 test\n▶ node 2: gets Vote\nterm 3\nhalf▶ node 1: timer\n\n\
             thread 'a::b' panicked at src/lib.rs:1:1:\nno\n\
             note: run with `RUST_BACKTRACE=1` environment variable to display a backtrace\n\
             dropped\na::b --- FAILED\n\nfailures:\n",
        );
        let call = |node: &str, call: &str| Line::Call(node.into(), call.into());
        let print = |text: &str| Line::Print(text.into());
        let expected = [
            call("node 2", "gets Vote"),
            print("term 3"),
            print("half"),
            call("node 1", "timer"),
            print("dropped"),
        ];
        assert_eq!(transcript.lines, expected);
        assert_eq!(transcript.conclusion().report, "no");
    }

    #[test]
    fn a_panic_in_a_library_is_the_students_if_their_code_has_called_it() {
        let transcript = read(
            "thread 'main' (7) panicked at /rustc/1/library/core/src/time.rs:9:3:\noverflow\n\
             stack backtrace:\n\
             \x20  0: core::time::sub\n      at /rustc/1/library/core/src/time.rs:9:3\n\
             \x20  1: x::left\n      at /w/crates/x/src/lease.rs:40:9\n\
             \x20  2: x::public::a\n      at /w/crates/x/src/../public/a.rs:3:1\n",
        );
        let panic = transcript.students_panic().unwrap();
        assert_eq!(panic.frames, [Place::new("x/src/lease.rs", 40, 9)]);
        assert_eq!(transcript.lines, []);
    }

    #[test]
    fn the_code_of_test_kit_is_not_the_students() {
        let hook =
            "stack backtrace:\n  0: hook\n      at /w/crates/test-kit/src/failures.rs:28:9\n";
        let transcript = read(&format!(
            "thread 'a' panicked at crates/test-kit/src/driver.rs:5:1:\nwrong value\n{hook}\
             thread 'b' panicked at crates/x/src/retry.rs:23:9:\nnot yet implemented\n{hook}\
             \x20 1: x::default\n      at /w/crates/x/src/retry.rs:23:9\n"
        ));
        let panic = transcript.students_panic().unwrap();
        assert_eq!(panic.frames, [Place::new("x/src/retry.rs", 23, 9)]);
    }

    #[test]
    fn a_panic_in_the_students_thread_comes_before_the_failed_join() {
        let transcript = read(
            "\nthread 'a' panicked at crates\\x\\src\\..\\public\\a.rs:3:1:\r\nthe thread ended\r\n\
             \nthread '<unnamed>' panicked at crates\\x\\src\\clock.rs:7:9:\r\n\
             not yet implemented\r\n",
        );
        let place = transcript
            .students_panic()
            .map(|panic| panic.place.as_str());
        assert_eq!(place, Some("crates/x/src/clock.rs:7"));
    }
}
