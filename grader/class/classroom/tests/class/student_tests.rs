//! A class whose own tests are graded too.

use crate::class::Class;

const SOLUTION: &str = "\
pub fn majority(nodes: usize) -> usize { nodes / 2 + 1 }
pub fn is_decided(votes: usize, nodes: usize) -> bool { votes >= majority(nodes) }
";
/// Rejects both mutants of the tiny course.
const TESTS: &str =
    "#[test]\nfn decides() { assert!(quorum::is_decided(2, 3) && quorum::majority(4) == 3); }\n";

pub fn own_tests_give_a_share_of_the_points_or_a_separate_score() {
    let class = Class::without_results();
    class.write("submissions/ada/src/lib.rs", SOLUTION);
    class.write("submissions/ada/tests/votes.rs", TESTS);
    class.write("submissions/bob/src/lib.rs", SOLUTION);
    let spec = class.read("course/spec/quorum.json");
    let grade = |percent: u32| {
        let field = format!("{{\"student_tests_percent\": {percent},");
        class.write("course/spec/quorum.json", &spec.replacen('{', &field, 1));
        let graded = class.grade(&[]);
        let ignored = &graded.verdicts[0].ignored;
        assert_eq!(ignored, &[""; 0], "graded tests are not listed as unused");
        graded
    };

    let graded = grade(20);
    assert_eq!(graded.points("ada"), Some("100"));
    assert_eq!(graded.points("bob"), Some("80"));
    assert_eq!(graded.run.ran, 2, "only one of the two has tests");

    let graded = grade(0);
    assert_eq!(graded.run.ran, 0, "another percentage needs no new run");
    assert_eq!(graded.table.headers().last().unwrap(), "own tests of 100");
    for (name, score) in [("ada", "100"), ("bob", "0")] {
        assert_eq!(graded.points(name), Some("100"), "{name}");
        assert_eq!(graded.cell(name, "own tests of 100"), Some(score));
    }

    let renamed = TESTS.replace("fn decides", "fn late");
    class.write("submissions/bob/tests/votes.rs", &renamed);
    let graded = grade(20);
    assert_eq!(["ada", "bob"].map(|it| graded.points(it)), [Some("100"); 2]);
    assert_eq!(graded.run.ran, 1, "new tests are a new attempt");
}
