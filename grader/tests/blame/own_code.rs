//! Checks that compiling a learner's own code incrementally never changes a grade.

use std::path::PathBuf;

use verdict::score::{Outcome, Verdict};

use super::tiny_course::{CORRECT, TESTS, TinyCourse};

const CACHE: &str = "target/grader/incremental/grade";

/// Lists the object files that the compiler has kept for the next build.
fn cached_objects(course: &TinyCourse) -> Vec<PathBuf> {
    walkdir::WalkDir::new(course.folder.join(CACHE))
        .into_iter()
        .flatten()
        .map(walkdir::DirEntry::into_path)
        .filter(|path| path.extension().is_some_and(|extension| extension == "o"))
        .collect()
}

fn points(verdict: &Verdict) -> String {
    verdict.points.expect("the code has a grade").to_string()
}

pub fn edits_of_own_code_give_the_results_of_clean_builds() {
    let course = TinyCourse::new();
    course.verdict_on(CORRECT);
    assert!(
        !course.folder.join(CACHE).exists(),
        "other people's code should get no cache"
    );

    let panic = CORRECT.replace("sum += part", "sum -= part");
    for (code, expected) in [
        (CORRECT.to_owned(), "100"),
        (CORRECT.replace("sum += part", "sum ^= part"), "50"),
        (panic.clone(), "50"),
        // The same panic must now be reported two lines further down.
        (format!("\n\n{panic}"), "50"),
        (CORRECT.replace("sum += part", "sum += parts"), "0"),
        (CORRECT.replace("sum += part", "sum |= part & 1"), "0"),
        (CORRECT.to_owned(), "100"),
    ] {
        let own = course.verdict_on_own(&code);
        assert_eq!(points(&own), expected, "{code}");
        assert_eq!(own.findings, course.verdict_on(&code).findings, "{code}");
        assert!(
            !cached_objects(&course).is_empty(),
            "the cache should outlive this build: {code}"
        );
    }

    // The cache holds one set of tests at a time.
    course.folder.write(&format!("{CACHE}/rustc/old"), "");
    course.folder.change(TESTS, "[1, 2]), 3", "[1, 2]), 4");
    assert_eq!(points(&course.verdict_on_own(CORRECT)), "50");
    assert!(!course.folder.join(CACHE).join("rustc/old").exists());
}

pub fn a_damaged_cache_costs_no_points() {
    let course = TinyCourse::new();
    course.verdict_on_own(CORRECT);
    for object in cached_objects(&course) {
        std::fs::write(object, "no object file").unwrap();
    }
    // A build that was killed leaves its sources behind.
    course.folder.write(&format!("{CACHE}/stage/old.rs"), "");

    assert_eq!(points(&course.verdict_on_own(CORRECT)), "100");
    assert!(
        !course.folder.join(CACHE).exists(),
        "the damaged cache should have been tried and discarded"
    );
    assert_eq!(points(&course.verdict_on_own(CORRECT)), "100");
    assert!(!cached_objects(&course).is_empty());
}

pub fn code_that_knows_a_name_of_the_hidden_side_gets_new_names() {
    let course = TinyCourse::new();
    course.verdict_on_own(CORRECT);
    let stored = course.folder.read(&format!("{CACHE}/names/adder.json"));
    let stored: serde_json::Value = serde_json::from_str(&stored).unwrap();
    let name = |part: &str| stored["answer"][part].as_str().unwrap();

    let call = format!("crate::{}::{}::mutant()", name("module"), name("harness"));
    let code = format!("{CORRECT}fn peek() -> u32 {{ {call} }}\n");
    let verdict = course.verdict_on_own(&code);
    assert_eq!(verdict.outcome, Outcome::DoesNotCompile, "{verdict:#?}");
}
