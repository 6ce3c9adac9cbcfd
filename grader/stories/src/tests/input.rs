//! Scripts and stories as people save them, and those that are too large.

use std::io::{self, BufRead, BufReader, Write};

use super::{Correct, Exercise, RETRY, TWICE, Wrong};
use crate::Program;
use crate::program::Console;

const SCRIPT: &str = "# Two teas.\nbuy tea\n\nuntil shop receipts = 2: buy tea\n";

#[test]
fn a_script_and_a_story_are_played_however_they_were_saved() {
    let clean = Exercise::with_story(RETRY).expect::<Wrong>("play", SCRIPT, 1, &[TWICE]);
    for (plain, saved) in [
        ("\n", "\r"),
        ("\n", "\r\n"),
        (".\n", ".\r"),
        ("\n", "\u{2028}"),
        ("\n", "\u{b}"),
        (" ", "\u{a0}"),
        (" ", "\t"),
        ("buy", "\u{feff}buy\u{200b}"),
        ("buy", "\u{1b}[1;32mbuy\u{1b}(B\u{1b}[m\u{1b}[K"),
    ] {
        let text = SCRIPT.replace(plain, saved);
        let exercise = Exercise::with_story(&text);
        let played = exercise.expect::<Wrong>("play", &text, 1, &[]);
        assert_eq!(played, clean, "with {saved:?}");
        exercise.expect::<Wrong>("test", "", 1, &[TWICE]);
    }
}

#[test]
fn what_cannot_be_read_is_refused_by_name() {
    let moves = "buy tea\nbuy milk\n";
    let after_moves = |rest: &[u8]| [moves.as_bytes(), rest].concat();
    let utf_16 = |text: &str| text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let long_comment = format!("#{}\n", "x".repeat(9_999));
    for (bytes, reason) in [
        (utf_16("\u{feff}\nbuy tea"), " is saved as UTF-16"),
        (utf_16("buy tea"), " is saved as UTF-16"),
        (after_moves(b"# f\xfcr"), ":3: this line is not UTF-8"),
        (after_moves(&[b'\n'; 9_999]), " has more than 10000 lines"),
        (
            after_moves(&[b'#'; 10_001]),
            ":3: this line has 10001 bytes",
        ),
        (
            after_moves(long_comment.repeat(105).as_bytes()),
            " is larger than 1 MiB",
        ),
    ] {
        let exercise = Exercise::with_story(&bytes);
        exercise.expect::<Correct>("test", "", 2, &[&format!("retry.story{reason}")]);
        exercise.expect::<Correct>("play", &bytes, 2, &[&format!("the script{reason}")]);
    }
    let at_the_limits = format!("{long_comment}{}buy tea\n", "\n".repeat(9_998));
    Exercise::with_story(at_the_limits).expect::<Correct>("test", "", 0, &["1 of 1"]);
}

#[test]
fn a_script_without_a_command_does_not_pass() {
    let exercise = Exercise::with_story(RETRY);
    for script in ["", "\n# buy tea\n"] {
        exercise.expect::<Correct>("play", script, 2, &["the script has no command"]);
    }
    exercise.expect::<Correct>("play", "quit", 0, &[]);
}

#[test]
fn until_is_nested_at_most_eight_deep() {
    let nested = |depth| "until shop receipts = 1: ".repeat(depth) + "buy tea";
    let exercise = Exercise::with_story(nested(9));
    exercise.expect::<Correct>("test", "", 2, &["retry.story:1:", "more than 8 deep"]);
    // The shorthand `buy` is a level too.
    exercise.expect::<Correct>("play", nested(7), 0, &["bank tea"]);
    exercise.expect::<Correct>("play", nested(300), 2, &["more than 8 deep"]);
    exercise.expect::<Correct>("play", nested(3_000), 2, &["the limit is 10000"]);
}

#[test]
fn a_recording_above_its_limit_is_refused_by_name() {
    let exercise = Exercise::with_story(RETRY);
    let recording = std::fs::File::create(exercise.path("stories/recorded/retry.json"));
    recording.unwrap().set_len((16 << 20) + 1).unwrap();
    exercise.expect::<Correct>("why retry", "", 2, &["retry.json", "larger than 16 MiB"]);
}

#[test]
fn a_program_gets_the_answer_to_a_line_before_it_sends_the_next() {
    let (input, mut moves) = io::pipe().unwrap();
    let (answers, mut out) = io::pipe().unwrap();
    let game = std::thread::spawn(move || {
        let console = Console {
            input: Box::new(BufReader::new(input)),
            out: &mut out,
            is_terminal: false,
        };
        let program = Program::new::<Correct>("payments/simulation".as_ref());
        program.run(&["play"], console).unwrap()
    });
    let mut answers = BufReader::new(answers).lines().map(Result::unwrap);
    for item in ["tea", "milk"] {
        write!(moves, "buy {item}\r").unwrap();
        assert!(answers.any(|line| line.contains(&format!("Charge(\"{item}\")"))));
    }
    drop(moves);
    assert_eq!(game.join().unwrap(), 0);
}
