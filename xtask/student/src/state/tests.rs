//! Tests random histories in which three computers record results and merge them with git. Their
//! clocks are wrong. A model tracks which results each computer has received, and which ones it had
//! seen when it wrote another.
//!
//! `SEEDS=5..100` in the environment tries other histories.

mod computer;

use std::collections::BTreeSet;
use std::fs;

use super::{Change, Grade, Score, State, add_at};
use computer::{Computer, Contents};

const STEPS: usize = 60;
const EXERCISES: [&str; 2] = ["clock", "quorum"];
const KINDS: [Kind; 4] = [Kind::Grade, Kind::Quiz, Kind::Hints, Kind::Check];
/// The possible clock readings: 1970, the present, and the far future. With so few, ties are
/// common.
const TIMES: [u64; 3] = [0, 1_800_000_000_000, 1 << 60];

#[derive(Debug, Clone, Copy, PartialEq)]
enum Kind {
    Grade,
    Quiz,
    Hints,
    Check,
}

impl Kind {
    /// Creates a result of this kind. A greater `value` makes a better result.
    fn change(self, value: usize) -> Change {
        let score = Some(Score {
            passed: value,
            total: 0,
        });
        match self {
            Self::Grade => Change::Graded(Some(Grade {
                points: value as f64,
                passed: true,
            })),
            Self::Quiz => Change::Quiz(score),
            Self::Hints => Change::Hints([("1.2".to_owned(), value)].into()),
            Self::Check => Change::Check {
                public: score,
                tests: None,
                story_fails: false,
            },
        }
    }

    fn value_in(self, state: &State, exercise: &str) -> Option<usize> {
        let progress = state.progress(exercise);
        match self {
            Self::Grade => progress.graded.map(|grade| grade.points as usize),
            Self::Quiz => progress.quiz.map(|score| score.passed),
            Self::Hints => progress.hints.get("1.2").copied(),
            Self::Check => progress.public.map(|score| score.passed),
        }
    }
}

#[derive(Debug)]
struct RecordedResult {
    exercise: &'static str,
    kind: Kind,
    value: usize,
    /// The results that its writer could read.
    known: BTreeSet<usize>,
}

struct History {
    random: u64,
    computers: [Computer; 3],
    results: Vec<RecordedResult>,
    /// The indices of the results that each computer has received.
    received: [BTreeSet<usize>; 3],
}

impl History {
    fn new(seed: u64) -> Self {
        let computers = [(); 3].map(|()| Computer::with(&Contents::new()));
        for computer in &computers {
            computer.git(&["init", "--template=", "--initial-branch=main"]);
        }
        computers[0].commit();
        computers[1].pull(&computers[0]);
        computers[2].pull(&computers[0]);
        Self {
            random: seed,
            computers,
            results: Vec::new(),
            received: Default::default(),
        }
    }

    /// Draws a random number below `bound`, using SplitMix64.
    fn below(&mut self, bound: usize) -> usize {
        self.random = self.random.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut bits = self.random;
        bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        ((bits ^ (bits >> 31)) % bound as u64) as usize
    }

    fn step(&mut self) {
        let at = self.below(3);
        match self.below(30) {
            0..=6 => {
                let from = (at + 1 + self.below(2)) % 3;
                self.merge(at, from);
            }
            7..=11 => self.write_twice_at_once(at),
            12..=14 => self.write_and_crash(at),
            _ => self.write(at, self.received[at].clone()),
        }
    }

    /// Runs a command on a computer that has read the results `known`.
    fn write(&mut self, at: usize, known: BTreeSet<usize>) {
        let exercise = EXERCISES[self.below(2)];
        let kind = KINDS[self.below(KINDS.len())];
        // The count of hints only grows.
        let merit = self.below(1000) * usize::from(kind != Kind::Hints);
        let value = merit * 1000 + self.results.len();
        let time = TIMES[self.below(3)];
        println!("computer {at}, time {time}: {exercise} {kind:?} {value}");
        let changes = vec![(exercise.to_owned(), kind.change(value))];
        let state = add_at(self.computers[at].root(), time, changes).unwrap();
        assert_eq!(kind.value_in(&state, exercise), Some(value));
        self.received[at].insert(self.results.len());
        self.results.push(RecordedResult {
            exercise,
            kind,
            value,
            known,
        });
    }

    /// Simulates two commands that both read before either writes.
    fn write_twice_at_once(&mut self, at: usize) {
        println!("two commands at once:");
        let known = self.received[at].clone();
        let before = self.computers[at].contents();
        self.write(at, known.clone());
        let mut first = self.computers[at].contents();
        first.retain(|path, _| !before.contains_key(path));
        for path in first.keys() {
            fs::remove_file(self.computers[at].root().join(path)).unwrap();
        }
        self.computers[at].write(&before);
        self.write(at, known);
        self.computers[at].write(&first);
    }

    /// Simulates two crashes: one before a command removes the old files, and one while a command
    /// writes its temporary file.
    fn write_and_crash(&mut self, at: usize) {
        println!("a crash:");
        let mut left = self.computers[at].contents();
        let temporary = format!("progress/0.{}.tmp", self.results.len());
        left.insert(temporary.into(), b"{\"id\":".to_vec());
        self.write(at, self.received[at].clone());
        self.computers[at].write(&left);
    }

    fn merge(&mut self, at: usize, from: usize) {
        println!("computer {at} pulls from computer {from}");
        self.computers[at].commit();
        self.computers[from].commit();
        let conflicts = self.computers[at].pull(&self.computers[from]);
        assert!(conflicts.is_empty(), "expected no conflict: {conflicts:?}");
        let arrived = self.received[from].clone();
        self.received[at].extend(arrived);
        self.check(at);
    }

    /// Checks that the computer shows the best result that is not superseded.
    fn check(&self, at: usize) {
        let state = self.computers[at].shown();
        for (exercise, kind) in EXERCISES
            .iter()
            .flat_map(|one| KINDS.map(|kind| (*one, kind)))
        {
            let mut results: Vec<_> = self.received[at]
                .iter()
                .map(|place| (place, &self.results[*place]))
                .collect();
            results.retain(|(_, result)| result.exercise == exercise && result.kind == kind);
            let counting = results.iter().filter(|(place, _)| {
                results
                    .iter()
                    .all(|(_, other)| !other.known.contains(place))
            });
            let best = counting.map(|(_, result)| result.value).max();
            let shown = kind.value_in(&state, exercise);
            assert_eq!(shown, best, "computer {at}, {exercise} {kind:?}");
        }
    }
}

#[test]
fn no_history_of_three_computers_loses_a_result() {
    let seeds = std::env::var("SEEDS").unwrap_or_else(|_| "0..5".to_owned());
    let (first, end) = seeds.split_once("..").expect("a range, such as 5..100");
    for seed in first.parse().unwrap()..end.parse().unwrap() {
        println!("seed {seed}");
        let mut history = History::new(seed);
        for _ in 0..STEPS {
            history.step();
        }
        for (at, from) in [(0, 1), (0, 2), (1, 0), (2, 0)] {
            history.merge(at, from);
        }
        let states = history.computers.each_ref().map(Computer::shown);
        assert!(
            states.iter().all(|state| *state == states[0]),
            "expected the same on all computers: {states:#?}"
        );
    }
}

/// The two texts are samples of the stored formats, so never change them.
#[test]
fn each_version_of_an_exercise_has_its_own_results() {
    const JOURNAL: &str = r#"{"id":"a","time":1,"exercise":"clock","graded":{"points":100.0,"passed":true}}
{"id":"b","time":2,"exercise":"clock","version":"full","graded":{"points":40.0,"passed":false}}
"#;
    const EXPORT: &str =
        r#"{"versions": {"clock": "full"}, "first_versions": {"clock": "syllabus"}}"#;
    let journal = ("progress/old.jsonl".into(), JOURNAL.into());
    let computer = Computer::with(&Contents::from([journal]));
    let export = |text: &str| computer.write(&[("tools/exported.json".into(), text.into())].into());
    let points = || {
        computer
            .shown()
            .progress("clock")
            .graded
            .map(|it| it.points)
    };
    assert_eq!(points(), Some(100.0));

    export(EXPORT);
    assert_eq!(points(), Some(40.0));
    let grade = ("clock".to_owned(), Kind::Grade.change(30));
    add_at(computer.root(), 3, vec![grade]).unwrap();
    assert_eq!(points(), Some(30.0));

    export(&EXPORT.replace("full", "syllabus"));
    assert_eq!(points(), Some(100.0));
}
