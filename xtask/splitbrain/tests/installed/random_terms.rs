//! Draws small terms, and compares every output with points that are worked out here.
//!
//! `quorum` is done in teams, in folders or in git repositories, and has a mark by hand from up to three
//! markers. `leases` is done alone, in Moodle. Each has an older download, and a newer one in which some
//! students have submitted again.

mod pushes;

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};
use std::io::Read;
use std::ops::Range;

use platforms::table::Table;
use rand::rngs::Xoshiro256PlusPlus;
use rand::seq::{IndexedRandom, SliceRandom};
use rand::{RngExt, SeedableRng};

use self::pushes::Pushes;
use crate::downloads::{Participant, Work};
use crate::markers::DESIGN;
use crate::school::{RIGHT, School, WRONG};

const NAMES: [&str; 6] = ["ada", "bo", "cy", "di", "ed", "fay"];
const TEAMS: [&str; 3] = ["blue", "green", "red"];
const EXERCISES: [&str; 2] = ["quorum", "leases"];
const MARKERS: [&str; 3] = ["kim", "lee", "max"];
const DUE: [i8; 2] = [10, 20];

/// The points by student and exercise. Absent students have none.
type Points = BTreeMap<(String, String), i32>;

/// What happens to a marker's table. None of these may change a mark.
#[derive(Debug, Clone, Copy)]
enum Mishap {
    None,
    SavedAsWorkbook,
    SplitBetweenCopies,
    /// The marks are wrong at first, and are corrected after a run.
    Mistyped,
    /// A copy has other marks, and is removed after a run.
    Contradicted,
    /// An older copy replaces the table after a run.
    Overwritten,
    /// The table is deleted after a run.
    Lost,
}

impl Mishap {
    const ALL: [Self; 7] = [
        Self::None,
        Self::SavedAsWorkbook,
        Self::SplitBetweenCopies,
        Self::Mistyped,
        Self::Contradicted,
        Self::Overwritten,
        Self::Lost,
    ];
}

#[derive(Debug)]
struct Term {
    late_days: i8,
    counts_last: bool,
    /// The first and the second attempt of each team at `quorum`, and of each student at `leases`.
    work: [Vec<Vec<Work>>; 2],
    /// What goes wrong with the teams' pushes, if they use git.
    pushes: Option<Pushes>,
    /// Each team's mark for design, out of 20.
    marks: Vec<i32>,
    /// How many of the [`MARKERS`] the rules name.
    markers: usize,
    /// A student who has two more days for both exercises.
    extended: usize,
    /// A student whom the newer rosters lack.
    omitted: usize,
    has_left: bool,
    /// A student whose points for `leases` are corrected, and those points.
    corrected: (usize, i32),
}

impl Term {
    fn draw(rng: &mut Xoshiro256PlusPlus, uses_git: bool) -> Self {
        let mut attempts = |due: i8, owner: usize| {
            let mut codes = [RIGHT, WRONG];
            codes.shuffle(rng);
            let first = due + rng.random_range(-2..=2);
            let mut attempts = vec![
                (codes[0], first),
                (codes[1], first + rng.random_range(1..=3)),
            ];
            // A download is never empty.
            attempts.truncate(rng.random_range(usize::from(owner < 2)..=2));
            attempts
        };
        let of_teams = (0..TEAMS.len())
            .map(|team| attempts(DUE[0], team))
            .collect();
        let of_students = (0..NAMES.len())
            .map(|student| attempts(DUE[1], student))
            .collect();
        let mut term = Self {
            work: [of_teams, of_students],
            late_days: rng.random_range(0..=3),
            counts_last: rng.random(),
            marks: TEAMS.iter().map(|_| rng.random_range(0..=20)).collect(),
            extended: rng.random_range(0..NAMES.len()),
            omitted: rng.random_range(0..NAMES.len()),
            has_left: rng.random(),
            corrected: (rng.random_range(0..NAMES.len()), rng.random_range(0..=100)),
            markers: rng.random_range(0..=MARKERS.len()),
            pushes: uses_git.then(|| Pushes::draw(rng)),
        };
        // Moodle's newer download has nothing of a student who is no longer in it.
        term.work[1][term.omitted].truncate(1);
        term
    }

    fn rules(&self, per_day: i32) -> String {
        let email = |student: usize| format!("'{}@example.org'", NAMES[student]);
        let mut text = format!(
            "time-zone = 'UTC'\nlate-days = {}\nattempt = '{}'\nleft = [{}]\n[late]\n\
             per-day = {per_day}\n[[final.groups]]\nname = 'labs'\nitems = {EXERCISES:?}\n\
             [exercises.quorum]\ndue = 2026-03-{}\nby-hand = {{ design = 20 }}\nmarkers = {:?}\n\
             download = 'quorum-new'\nroster = 'quorum-new.csv'\n\
             [exercises.leases]\ndue = 2026-03-{}\ndownload = 'leases-new'\nroster = 'leases-new.csv'\n",
            self.late_days,
            if self.counts_last { "last" } else { "best" },
            if self.has_left {
                email(self.omitted)
            } else {
                String::new()
            },
            DUE[0],
            &MARKERS[..self.markers],
            DUE[1],
        );
        for (name, due) in EXERCISES.iter().zip(DUE) {
            let student = email(self.extended);
            text += &format!(
                "[[extensions]]\nstudent = {student}\nexercise = '{name}'\ndue = 2026-03-{}\n",
                due + 2
            );
        }
        text + "[git.counts]\n"
    }

    /// Writes the term's files, and returns the decisions on pushes that its rules still lack.
    fn write(&self, school: &School, folder: &str) -> String {
        let mut decisions = String::new();
        school.write(&format!("{folder}/class.toml"), &self.rules(10));
        for (age, is_new) in [("old", false), ("new", true)] {
            let shown = |attempts: &[Work]| {
                if is_new {
                    attempts.last()
                } else {
                    attempts.first()
                }
                .copied()
            };
            let listed: Vec<usize> = (0..NAMES.len())
                .filter(|it| !is_new || *it != self.omitted)
                .collect();
            let members = |team| {
                listed
                    .iter()
                    .filter(|it| *it / 2 == team)
                    .map(|it| NAMES[*it])
                    .collect()
            };
            let members: Vec<Vec<&str>> = (0..TEAMS.len()).map(members).collect();
            let teams = (0..TEAMS.len()).map(|it| {
                (
                    TEAMS[it],
                    &members[it][..],
                    shown(&self.work[0][it]).filter(|_| self.pushes.is_none()),
                )
            });
            school.teams(
                &format!("{folder}/quorum-{age}"),
                &teams.collect::<Vec<_>>(),
            );
            if let Some(pushes) = &self.pushes {
                let download = format!("{folder}/quorum-{age}");
                let log;
                (log, decisions) =
                    pushes.write(school, &download, &self.work[0], 1 + usize::from(is_new));
                school.write(&format!("{download}.log"), &log);
            }
            let class = listed
                .iter()
                .map(|&it| Participant::new(NAMES[it], shown(&self.work[1][it])));
            school.moodle(
                &format!("{folder}/leases-{age}"),
                DUE[1],
                &class.collect::<Vec<_>>(),
            );
        }
        decisions
    }

    /// Works out the points of the students who have not left.
    fn expected(&self, per_day: i32) -> Points {
        let mut expected = Points::new();
        for student in (0..NAMES.len()).filter(|it| !self.has_left || *it != self.omitted) {
            let mut days_left = self.late_days;
            for (exercise, attempts) in [&self.work[0][student / 2], &self.work[1][student]]
                .into_iter()
                .enumerate()
            {
                let due = DUE[exercise] + if student == self.extended { 2 } else { 0 };
                let worth = attempts.iter().map(|&(code, day)| {
                    let tests = if code == RIGHT { 100 } else { 60 };
                    let earned = if exercise == 0 {
                        tests * 8 / 10 + self.marks[student / 2]
                    } else {
                        tests
                    };
                    let late = (day - due).max(0);
                    let free = late.min(days_left);
                    ((earned - per_day * i32::from(late - free)).max(0), free)
                });
                let worth: Vec<(i32, i8)> = worth.collect();
                let counts = if self.counts_last {
                    worth.last()
                } else {
                    worth.iter().max_by_key(|(points, free)| (*points, -free))
                };
                days_left -= counts.map_or(0, |(_, free)| *free);
                let is_corrected = exercise == 1 && student == self.corrected.0;
                let points = if is_corrected {
                    Some(self.corrected.1)
                } else {
                    counts.map(|it| it.0)
                };
                let key = (NAMES[student].to_owned(), EXERCISES[exercise].to_owned());
                expected.extend(points.map(|points| (key, points)));
            }
        }
        expected
    }

    /// Gives each row of a marker's table its team's mark, with a random mishap, and lets the instructor
    /// `grade` in between. Returns the files that are finished.
    fn mark(
        &self,
        school: &School,
        file: &str,
        rng: &mut Xoshiro256PlusPlus,
        grade: &dyn Fn(),
    ) -> Vec<String> {
        let original = school.read(file);
        let filled = |mark: &dyn Fn(usize, i32) -> Option<i32>| {
            let mut table = Table::from_bytes(original.as_bytes()).unwrap();
            let [submission, design] =
                ["submission", DESIGN].map(|it| table.column(&[it]).unwrap());
            let rows = table.rows().len();
            for row in 0..rows {
                let team = TEAMS
                    .iter()
                    .position(|it| *it == table.cell(row, submission));
                if let Some(points) = mark(row, self.marks[team.unwrap()]) {
                    table.set(row, design, &points.to_string());
                }
            }
            String::from_utf8(table.to_bytes()).unwrap()
        };
        let right = filled(&|_, points| Some(points));
        let wrong = filled(&|_, points| Some((points + 1) % 21));
        let copy = file.replace(".csv", " (conflicted copy).csv");
        let workbook = file.replace(".csv", ".xlsx");

        let mishap = *Mishap::ALL.choose(rng).unwrap();
        println!("{file}: {mishap:?}");
        school.write(file, &right);
        match mishap {
            Mishap::None => {}
            Mishap::SavedAsWorkbook => {
                school.workbook(&workbook, &[&right]);
                school.write(file, &original);
            }
            Mishap::SplitBetweenCopies => {
                school.write(
                    file,
                    &filled(&|row, points| (row % 2 == 0).then_some(points)),
                );
                school.write(
                    &copy,
                    &filled(&|row, points| (row % 2 == 1).then_some(points)),
                );
            }
            Mishap::Mistyped => {
                school.write(file, &wrong);
                grade();
                school.write(file, &right);
            }
            Mishap::Contradicted => {
                school.write(&copy, &wrong);
                grade();
                school.remove(&copy);
            }
            Mishap::Overwritten => {
                grade();
                school.write(file, &original);
            }
            Mishap::Lost => {
                grade();
                school.remove(file);
            }
        }
        // A later run may give the name of a deleted table to a new one.
        let mut finished = vec![file.to_owned(), copy, workbook];
        finished.retain(|it| school.path(it).exists());
        grade();
        finished
    }

    /// Reads the downloads in this `order`, and then settles and closes everything.
    fn run(
        &self,
        school: &School,
        folder: &str,
        order: &[(&str, &str)],
        rng: &mut Xoshiro256PlusPlus,
    ) {
        let decisions = self.write(school, folder);
        let use_log_of = |download: &str| {
            if self.pushes.is_some() {
                school.write(
                    &format!("{folder}/pushes.csv"),
                    &school.read(&format!("{folder}/{download}.log")),
                );
            }
        };
        let term = format!("--class {folder}/class.toml");
        let grade = |words: &str| {
            let output = school.run(&format!("grade {words}"));
            assert_matches!(output.status.code(), Some(0 | 1), "{output:?}");
        };
        for (exercise, age) in order {
            let download = format!("{folder}/{exercise}-{age}");
            use_log_of(&format!("quorum-{age}"));
            grade(&format!(
                "{exercise} --class {download} --roster {download}.csv --results-of cache.db"
            ));
        }
        std::fs::copy(
            school.path(&format!("{folder}/gradebook.db")),
            school.path("cache.db"),
        )
        .unwrap();
        let (student, points) = self.corrected;
        let correct = format!(
            "correct {}@example.org leases {points} --reason appeal {term}",
            NAMES[student]
        );
        school.succeed(&correct);
        // With the real marks, another attempt may come to count, which needs its own.
        use_log_of("quorum-new");
        let mut done = BTreeSet::new();
        let regrade = || grade(&format!("quorum {term}"));
        let mut mark_and_close = || {
            regrade();
            let unread = |done: &BTreeSet<String>| {
                school
                    .tables(&format!("{folder}/"))
                    .into_iter()
                    .find(|it| !done.contains(it))
            };
            while let Some(file) = unread(&done) {
                done.extend(self.mark(school, &file, rng, &regrade));
            }
            for exercise in EXERCISES {
                school.succeed(&format!("close {exercise} {term}"));
            }
        };
        mark_and_close();
        if decisions.is_empty() {
            return;
        }

        // Until the instructor decides, a lost or stray push may leave a mark open, but never too low.
        let expected = self.expected(10);
        for (key, points) in final_points(school, folder) {
            assert!(points >= expected[&key], "{key:?} has {points}");
        }
        school.write(
            &format!("{folder}/class.toml"),
            &(self.rules(10) + &decisions),
        );
        mark_and_close();
        // A push that now counts may use up late days, which puts the correction in doubt.
        school.succeed(&correct);
    }
}

/// Computes the final marks, and returns the points of the students whose mark is final.
fn final_points(school: &School, folder: &str) -> Points {
    let output = school.run(&format!("grade --class {folder}/class.toml --final"));
    assert_matches!(output.status.code(), Some(0 | 1), "{output:?}");
    let columns = ["name", "mark", "quorum (of 100)", "leases (of 100)"];
    let mut points = Points::new();
    for row in school.rows(&format!("{folder}/results/marks.csv"), &columns) {
        let cells: Vec<&str> = row.split(',').collect();
        let Ok(mark) = cells[1].parse::<f64>() else {
            continue;
        };
        let own = EXERCISES
            .iter()
            .zip(&cells[2..])
            .filter(|(_, cell)| **cell != "missing");
        let own: Points = own
            .map(|(name, cell)| ((cells[0].into(), name.to_string()), cell.parse().unwrap()))
            .collect();
        assert_eq!(mark, f64::from(own.values().sum::<i32>()) / 2.0, "{row}");
        points.extend(own);
    }
    points
}

/// Checks that the table, the overview, the upload and the feedback all have the `expected` points.
fn check_outputs(school: &School, folder: &str, term: &Term, expected: &Points) {
    school.succeed(&format!("grade --class {folder}/class.toml"));
    let file = |name: &str| format!("{folder}/results/{name}");
    let table = school.rows(&file("grades.csv"), &["name", "exercise", "points of 100"]);
    let upload = school.rows(&file("leases-upload.csv"), &["Full name", "Grade"]);
    let overview = school.read(&file("overview.html"));
    let zip = std::fs::File::open(school.path(&file("leases-feedback.zip"))).unwrap();
    let mut zip = zip::ZipArchive::new(zip).unwrap();
    let mut of_moodle = BTreeMap::new();
    for index in 0..zip.len() {
        let mut entry = zip.by_index(index).unwrap();
        let name = entry.name().unwrap().to_string();
        if name.ends_with(".md") {
            let text = of_moodle.entry(name.split('_').next().unwrap().to_owned());
            entry.read_to_string(text.or_default()).unwrap();
        }
    }

    for ((name, exercise), points) in expected {
        assert!(
            table.contains(&format!("{name},{exercise},{points}")),
            "{name} has {points}: {table:?}"
        );
        let student = NAMES.iter().position(|it| it == name).unwrap();
        if student == term.omitted {
            continue;
        }
        let feedback = if exercise == "leases" {
            let grade = f64::from(*points) / 5.0;
            assert!(
                upload.contains(&format!("{name},{grade}")),
                "{name} has {grade}: {upload:?}"
            );
            of_moodle[name].clone()
        } else {
            // The members of a team get separate folders if their feedback differs.
            let team = TEAMS[student / 2];
            let download = if term.pushes.is_some() {
                "quorum-new"
            } else {
                "quorum"
            };
            let paths = [format!("{team} ({name})"), team.to_owned()]
                .map(|it| file(&format!("{download}-feedback/{it}/feedback.md")));
            school.read(paths.iter().find(|it| school.path(it).exists()).unwrap())
        };
        let total = format!("| Total | out of 100, with 70 to pass | {points} |");
        assert!(feedback.contains(&total), "{name} has {points}: {feedback}");
    }

    // The overview has the calculations in the order of the students, and then of the exercises.
    let totals = overview.split("to pass</td><td class=\"points\">").skip(1);
    let totals: Vec<i32> = totals
        .map(|it| it.split('<').next().unwrap().parse().unwrap())
        .collect();
    let in_order = NAMES
        .iter()
        .flat_map(|name| EXERCISES.map(|it| (name.to_string(), it.to_owned())));
    let in_order: Vec<i32> = in_order
        .filter_map(|key| expected.get(&key).copied())
        .collect();
    assert_eq!(totals, in_order);
}

fn check_terms(seeds: Range<u64>) {
    let school = School::with_exercises(&["leases"]);
    school.write("cache.db", "");
    for seed in seeds {
        let mut rng = Xoshiro256PlusPlus::seed_from_u64(seed);
        let term = Term::draw(&mut rng, seed % 2 == 1);
        println!("seed {seed}: {term:?}");
        let expected = term.expected(10);

        let mut order = vec![
            ("quorum", "old"),
            ("quorum", "new"),
            ("leases", "old"),
            ("leases", "new"),
        ];
        let usual = format!("usual-{seed}");
        term.run(&school, &usual, &order, &mut rng);
        check_outputs(&school, &usual, &term, &expected);
        assert_eq!(final_points(&school, &usual), expected);

        // Neither another order nor a repetition changes a mark.
        order.push(order[rng.random_range(0..order.len())]);
        order.shuffle(&mut rng);
        println!("order: {order:?}");
        let shuffled = format!("shuffled-{seed}");
        term.run(&school, &shuffled, &order, &mut rng);
        assert_eq!(final_points(&school, &shuffled), expected);

        // After a change of the rules, each mark is either as it was closed, or open.
        school.write(&format!("{usual}/class.toml"), &term.rules(7));
        let changed = term.expected(7);
        let mut still_final = expected.clone();
        still_final.retain(|(name, _), _| {
            expected
                .iter()
                .all(|(key, points)| key.0 != *name || changed[key] == *points)
        });
        let actual = final_points(&school, &usual);
        assert!(
            actual
                .iter()
                .all(|(key, points)| still_final.get(key) == Some(points)),
            "{actual:?}"
        );
    }
}

#[test]
fn every_output_has_the_same_points_in_any_order_of_reading() {
    check_terms(0..2);
}

#[test]
#[ignore = "needs a few minutes"]
fn every_output_has_the_same_points_in_many_terms() {
    check_terms(2..40);
}
