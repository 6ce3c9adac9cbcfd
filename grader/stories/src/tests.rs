mod bank;
mod figures;
mod input;
mod sims;

use std::fs;
use std::path::PathBuf;

use serde_json::{Value, json};
use spacetime::story::{Finding, Frame, Narration, Recording};

use crate::game::Start;
use crate::page::Service;
use crate::program::Console;
use crate::session::Session;
use crate::steered::Protocol;
use crate::{Playable, Program, guard, words};
use bank::Bank;

pub(crate) type Correct = Bank<true>;
pub(crate) type Wrong = Bank<false>;

pub(crate) const RETRY: &str = "title: Tea for two\nsections: 1.5\nmistake: The bank \
    forgets.\nrule: The bank remembers.\n\n> The receipt\n> is lost.\ndo shop pay tea\ndeliver; \
    drop\n\n> The shop retries.\n? What is charged?\n! Two teas.\nuntil shop receipts = 1: \
    timeout shop; settle\n";
pub(crate) const TWICE: &str =
    "Broken guarantee: an item is charged once. Here, tea is charged twice.";

struct Exercise(tempfile::TempDir);

impl Exercise {
    fn with_story(text: impl AsRef<[u8]>) -> Self {
        let exercise = Self(tempfile::tempdir().unwrap());
        fs::create_dir_all(exercise.path("stories/recorded")).unwrap();
        fs::write(exercise.path("stories/retry.story"), text).unwrap();
        exercise
    }

    fn path(&self, inside: &str) -> PathBuf {
        self.0.path().join("payments").join(inside)
    }

    /// Checks the exit code, and that the output has these `parts` in order, wherever its lines
    /// break.
    #[track_caller]
    fn expect<P: Playable>(
        &self,
        arguments: &str,
        input: impl AsRef<[u8]>,
        code: u8,
        parts: &[&str],
    ) -> String {
        let program = Program::new::<P>(&self.path("simulation"));
        let (found, text) = run(&program, arguments, input.as_ref());
        assert_eq!(found, code, "{text}");
        let flat = words::split(&text).join(" ");
        parts.iter().fold(flat.as_str(), |rest, part| {
            rest.split_once(part)
                .unwrap_or_else(|| panic!("expected `{part}` in:\n{text}"))
                .1
        });
        text
    }
}

/// Returns the program's exit code, and its output or its error.
fn run(program: &Program, arguments: &str, input: &[u8]) -> (u8, String) {
    let mut out = Vec::new();
    let console = Console {
        input: Box::new(std::io::Cursor::new(input.to_vec())),
        out: &mut out,
        is_terminal: false,
    };
    match program.run(&arguments.split_whitespace().collect::<Vec<_>>(), console) {
        Ok(code) => (code, String::from_utf8(out).unwrap()),
        Err(error) => (2, error.to_string()),
    }
}

/// Sends a request as the page does, and returns the answer.
pub(crate) fn ask_service(service: &mut Service, request: &Value) -> Value {
    let mut out = Vec::new();
    let request = request.to_string();
    service.respond(&mut request.as_bytes(), &mut out).unwrap();
    serde_json::from_slice(&out).unwrap()
}

pub(crate) fn ask<P: Playable>(request: &Value) -> Value {
    let mut service = Service::new(Protocol::new::<P>(), "no folder".as_ref());
    ask_service(&mut service, request)
}

pub(crate) fn view<P: Playable>(moves: &[&str]) -> Value {
    let start = format!("nodes {}", P::NODES);
    ask::<P>(&json!({ "ask": "view", "start": start, "moves": moves }))
}

#[track_caller]
fn play<P: Playable>(script: &str, code: u8, parts: &[&str]) {
    Exercise::with_story(RETRY).expect::<P>("play", script, code, parts);
}

#[test]
fn a_story_passes_with_the_rule_and_points_to_why_without_it_however_it_was_saved() {
    for text in [
        RETRY.to_owned(),
        format!("\u{feff}{}", RETRY.replace('\n', " \r\n")),
    ] {
        let exercise = Exercise::with_story(&text);
        fs::write(exercise.path("stories/._retry.story"), [0xff, 0]).unwrap();
        exercise.expect::<Correct>("test", "", 0, &["1 of 1 stories pass"]);
        exercise.expect::<Wrong>(
            "test",
            "",
            1,
            &[TWICE, "cargo xtask why payments retry", "0 of 1"],
        );
        exercise.expect::<Wrong>("play", &text, 1, &["> The shop retries.", TWICE]);
    }
}

#[test]
fn a_stalled_plot_and_a_faulty_story_are_not_blamed_on_the_rule() {
    for (story, code, part) in [
        (
            "until bank charged = tea: settle",
            1,
            "not about its rule The plot stalls: after 20 rounds, `charged` of bank is `-`, \
             expected `tea`",
        ),
        ("given bank receipts != 0", 1, "not about its rule"),
        ("buy echo", 1, "still answer each other after 2000 messages"),
        (
            "expect bank receipts = 1",
            1,
            "story retry Unexpected: `receipts` of bank is `0`, expected `1`",
        ),
        (
            "\nexpect bank charge = tea",
            2,
            "retry.story:2: unknown fact `charge`; did you mean `charged`?",
        ),
        ("> Nothing happens.", 2, "has no command"),
    ] {
        Exercise::with_story(story).expect::<Correct>("test", "", code, &[part]);
    }
}

#[test]
fn messages_can_be_reordered_selected_and_duplicated() {
    play::<Correct>(
        "do shop pay a; do shop pay b; deliver #2 #1; expect bank charged = b a",
        0,
        &[],
    );
    play::<Correct>(
        "do shop pay a; settle only charge; deliver shop *; expect shop receipts = 0",
        0,
        &["#2 bank → shop Paid", "No such message"],
    );
    play::<Correct>("settle", 0, &["No message is in flight. An input or"]);
    play::<Wrong>(
        "do shop pay tea; keep as late; settle\nrelease late\nrelease late",
        1,
        &["release", "release", TWICE],
    );
}

#[test]
fn a_crash_loses_memory_timers_and_messages_but_not_the_disk() {
    let script = "buy a\ncrash bank\nbuy b\nrestart bank; expect bank charged = a\ncrash shop; \
        restart shop; timeout shop; expect shop receipts = 0";
    play::<Correct>(
        script,
        0,
        &[
            "lost: Charge(\"b\")",
            "bank (down)",
            "shop has not set its retry timer",
        ],
    );
}

#[test]
fn the_clock_moves_to_a_timer_and_never_back() {
    play::<Correct>(
        "buy a; timeout shop; expect shop clock = 100; wait 2s; timeout shop; expect shop clock = \
         2100",
        0,
        &[],
    );
}

#[test]
fn until_stops_in_the_middle_of_a_round() {
    play::<Correct>(
        "do shop pay a\nuntil bank charged = a: settle; timeout shop\nexpect shop clock = 0",
        0,
        &[],
    );
}

#[test]
fn undo_restores_the_state_and_the_guarantees() {
    play::<Wrong>(
        "buy tea\nbuy tea\nundo\nbuy tea",
        1,
        &[TWICE, "undo", "bank tea 0", TWICE],
    );
}

#[test]
fn a_panic_is_shown_with_its_line_and_its_whole_move_is_taken_back() {
    play::<Correct>(
        "buy a\nbuy b; buy nothing\nbuy c",
        1,
        &["panics at", "bank.rs:", "the basket is empty", "bank a c 0"],
    );
}

#[test]
fn a_mistyped_line_says_what_was_expected() {
    for (line, advice) in [
        ("setle", "did you mean `settle`?"),
        ("udno", "did you mean `undo`?"),
        ("crash 7", "expected one of: shop, bank"),
        ("drop only charges", "did you mean `charge`?"),
        ("drop only", "expected a kind"),
        ("deliver 3", "such as `#3`"),
        ("buy", "expected `buy ITEM`"),
        ("do shop pay", "expected an item"),
        ("wait 900years", "at most a year"),
        ("release late", "there is none"),
        ("nodes a a", "two nodes are called `a`"),
        ("nodes", "1 to 9 nodes"),
        ("undo", "no move to take back"),
        ("save ../out", "letters, digits and hyphens"),
    ] {
        play::<Correct>(line, 2, &[advice]);
    }
}

#[test]
fn a_saved_game_fails_until_the_code_is_corrected_and_replaces_no_story() {
    let exercise = Exercise::with_story(RETRY);
    exercise.expect::<Wrong>(
        "play",
        "buy tea\nbuy tea\nsave retry\nsave mine",
        2,
        &["exists", "wrote"],
    );
    assert_eq!(
        fs::read_to_string(exercise.path("stories/retry.story")).unwrap(),
        RETRY
    );
    exercise.expect::<Wrong>("why mine", "", 1, &["Your code", TWICE]);
    exercise.expect::<Correct>("test", "", 0, &["2 of 2"]);
}

#[test]
fn a_picture_keeps_the_players_text_as_text() {
    let exercise = Exercise::with_story(RETRY);
    let path = exercise.path("game.svg");
    exercise.expect::<Correct>(
        "play",
        format!("buy <b>&\ndraw {}", path.display()),
        0,
        &["wrote"],
    );
    let picture = fs::read_to_string(path).unwrap();
    assert!(
        picture.contains("charged: &lt;b>&amp;") && !picture.contains("<b>"),
        "{picture}"
    );
}

#[test]
fn why_shows_both_recorded_runs_and_then_the_students() {
    let exercise = Exercise::with_story(RETRY);
    let parse = |json: String| {
        serde_json::from_str::<Vec<(Narration, Vec<Frame>)>>(&json)
            .unwrap()
            .remove(0)
    };
    let mut recording = Recording::default();
    (recording.narration, recording.with_rule) =
        parse(exercise.expect::<Correct>("record", "", 0, &[]));
    (_, recording.without_rule) = parse(exercise.expect::<Wrong>("record", "", 0, &[]));
    fs::write(
        exercise.path("stories/recorded/retry.json"),
        serde_json::to_vec(&recording).unwrap(),
    )
    .unwrap();
    let parts = [
        "The bank forgets.",
        "1. The receipt is lost.",
        "What is charged? Two teas.",
        "shop → bank Charge",
        TWICE,
        "part in scene 2",
        "It passes.",
    ];
    exercise.expect::<Correct>("why 1.5", "", 0, &parts);
    exercise.expect::<Wrong>(
        "why retry",
        "",
        1,
        &["Your code", "retry timer fires", TWICE],
    );
    exercise.expect::<Wrong>(
        "why 1.6",
        "",
        2,
        &["no story for `1.6`", "1.5 retry Tea for two"],
    );
}

fn next_move(output: &str) -> String {
    let flat = words::split(output).join(" ");
    flat.split_once("next move is `")
        .unwrap()
        .1
        .split('`')
        .next()
        .unwrap()
        .to_owned()
}

#[test]
fn random_moves_find_the_mistake_and_their_seed_opens_one_move_before_it() {
    let exercise = Exercise::with_story(RETRY);
    exercise.expect::<Correct>("", "", 0, &["Every guarantee holds"]);
    let report = exercise.expect::<Wrong>("", "", 1, &["charged twice"]);
    assert!(
        report.lines().count() <= 10,
        "expected at most five moves:\n{report}"
    );
    let open = format!("play --seed {}", report.split_whitespace().last().unwrap());
    let opened = exercise.expect::<Wrong>(&open, "show", 0, &["about to fail"]);
    exercise.expect::<Wrong>(&open, next_move(&opened), 1, &["charged twice"]);
    exercise.expect::<Correct>(&open, "", 2, &["passes with this seed"]);
}

#[test]
fn a_graded_simulation_opens_one_step_before_it_fails() {
    let exercise = Exercise::with_story(RETRY);
    let opened = exercise.expect::<Bank<false, true>>(
        "play --seed 0x7",
        "expect 2 charged = tea",
        0,
        &["about to fail"],
    );
    exercise.expect::<Bank<false, true>>(
        "play --seed 0x7",
        next_move(&opened) + "\nsave seven",
        1,
        &[TWICE, "wrote"],
    );
    exercise.expect::<Bank<false, true>>("test", "", 1, &["0 of 2"]);
    exercise.expect::<Bank<true, true>>("test", "", 0, &["2 of 2"]);
}

#[test]
fn the_next_move_is_named_even_if_its_message_is_shortened() {
    let parts = ["Its next move is `deliver #"];
    Exercise::with_story(RETRY).expect::<Bank<false, true, 400>>(
        "play --seed 0x7",
        "show",
        0,
        &parts,
    );
}

#[test]
fn completion_knows_what_may_come_next() {
    let protocol = Protocol::new::<Correct>();
    let session = Session::new(
        &protocol,
        "".as_ref(),
        Start::Nodes(words::split("shop bank")),
        &[],
    )
    .unwrap();
    for (line, expected) in [
        ("crash ", "shop bank"),
        ("drop; do shop ", "pay"),
        ("settle only ", "charge receipt"),
        ("until bank ", "charged receipts clock"),
    ] {
        assert_eq!(
            session.next_words(line).join(" "),
            expected,
            "after `{line}`"
        );
    }
}

#[test]
fn code_that_never_returns_ends_the_process_with_a_message() {
    const IS_CHILD: &str = "STORIES_TEST_CHILD";
    if std::env::var_os(IS_CHILD).is_some() {
        return guard::within(testbed::ms(1), "`settle`", || {
            std::thread::park_timeout(testbed::ms(60_000))
        });
    }
    let child = std::process::Command::new(std::env::current_exe().unwrap())
        .arg("code_that_never_returns")
        .env(IS_CHILD, "1")
        .output()
        .unwrap();
    let message = String::from_utf8_lossy(&child.stderr);
    assert_eq!(child.status.code(), Some(1), "{message}");
    assert!(
        message.contains("endless loop") && message.contains("It was running `settle`"),
        "{message}"
    );
}

#[test]
fn huge_messages_facts_and_panics_are_shortened() {
    let script = "buy huge\nbuy huge\ndo shop pay novel";
    let parts = ["(cut: ", "Broken guarantee", "panics at", "the end"];
    let text = Exercise::with_story(RETRY).expect::<Wrong>("play", script, 1, &parts);
    assert!(text.len() < 10_000, "{} bytes: {text:.2000}", text.len());
}

#[cfg(unix)]
#[test]
fn play_and_why_show_only_the_beginning_of_what_the_code_prints() {
    const IS_CHILD: &str = "STORIES_TEST_CHILD";
    if std::env::var_os(IS_CHILD).is_some() {
        crate::prints::enable_limit();
        let exercise = Exercise::with_story("do shop pay flood\n");
        exercise.expect::<Correct>("why retry", "", 0, &[]);
        exercise.expect::<Correct>("play", "do shop pay wide\ndo shop pay flood", 0, &[]);
        return println!("after the game");
    }
    let child = std::process::Command::new(std::env::current_exe().unwrap())
        .args(["play_and_why_show_only", "--nocapture"])
        .env(IS_CHILD, "1")
        .output()
        .unwrap();
    let text = String::from_utf8([child.stdout, child.stderr].concat()).unwrap();
    assert!(text.len() < 3_000, "{} bytes: {text:.2000}", text.len());
    let notes = text.matches("print 39\n… Your code prints more").count();
    assert_eq!(notes, 2, "expected a note in `why` and in `play`:\n{text}");
    assert!(text.contains("www …\n"), "{text}");
    assert!(text.contains("after the game"), "{text}");
}

#[test]
fn a_hunt_is_won_by_a_broken_guarantee_and_the_right_rule() {
    let exercise = Exercise::with_story(RETRY);
    fs::write(
        exercise.path("stories/second.story"),
        RETRY.replace("remembers", "answers"),
    )
    .unwrap();
    let hunt = |script: &str, code, parts: &[&str]| {
        exercise.expect::<Wrong>("hunt retry", script, code, parts)
    };
    let breach = "buy milk\nundo\nbuy tea; buy tea\n";
    assert!(
        !hunt(
            breach,
            1,
            &["- an item is charged once", TWICE, "in 4 moves"]
        )
        .contains("forgets")
    );
    hunt(
        &format!("{breach}answer 1"),
        0,
        &["Right.", "The bank forgets."],
    );
    hunt(
        &format!("{breach}answer 2\nanswer 1"),
        2,
        &["No,", "this hunt is over"],
    );
    hunt("answer 1", 2, &["break a guarantee first"]);
    exercise.expect::<Correct>("hunt retry", "", 2, &["breaks no guarantee"]);

    let also_fits = |name| {
        let text = format!("also-fits: {name}\n{RETRY}");
        fs::write(exercise.path("stories/retry.story"), text).unwrap();
    };
    also_fits("second");
    for (number, expected) in [(1, "Right."), (2, "That rule fits the run too.")] {
        hunt(&format!("{breach}answer {number}"), 0, &[expected]);
    }
    for name in ["retry", "third"] {
        also_fits(name);
        hunt("", 2, &["expected the name of another story"]);
    }
}

/// The code on an exam sheet identifies its questions, which are made from these variations.
#[test]
fn a_seed_gives_the_same_exam_runs_as_in_the_last_release() {
    let protocol = Protocol::new::<Correct>();
    let story = crate::story::Story::parse("retry", RETRY, &protocol.vocabulary).unwrap();
    let variations = crate::variations::draw(&protocol, &[story], 7).unwrap();
    // The last script depends on all the random draws before it.
    let (_, scripts) = &variations.stories[0];
    let moves: Vec<_> = scripts.last().unwrap().lines().collect();
    assert_eq!(
        moves,
        [
            "nodes shop bank",
            "do shop pay item44",
            "deliver; drop",
            "until shop receipts = 1: timeout shop; settle",
            "timeout shop retry",
            "deliver shop bank",
            "deliver bank shop"
        ]
    );
}

#[test]
fn a_trace_links_a_late_message_to_the_step_that_sent_it() {
    let script = "do shop pay tea\nkeep as slow\ntimeout shop\ndrop\nrelease slow";
    let trace = crate::variations::trace(&Protocol::new::<Correct>(), script).unwrap();
    assert_eq!(
        trace.steps.iter().map(|it| it.sent_in).collect::<Vec<_>>(),
        [None, None, Some(0)]
    );
    assert_eq!(trace.before(3)[1].facts[0].1, "tea");
}

#[test]
fn a_broken_guarantee_that_an_earlier_release_recorded_as_text_gets_its_fields() {
    let stored = r#"{"broken":"a term has one leader. Here, term 2 has two."}"#;
    let expected = Finding::Broken {
        guarantee: "a term has one leader".to_owned(),
        details: "term 2 has two".to_owned(),
    };
    for json in [stored, &serde_json::to_string(&expected).unwrap()] {
        assert_eq!(serde_json::from_str::<Finding>(json).unwrap(), expected);
    }
}
