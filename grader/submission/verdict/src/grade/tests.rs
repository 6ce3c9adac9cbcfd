use std::path::Path;

use formats::spec::Spec;
use source::deep_stack::on_a_deep_stack;
use source::{Files, ROOT_FILE};
use source_checks::contract::Contract;
use source_checks::policy::Rules;

use super::admission::sources;
use super::stopped::Stopped;
use super::{Options, failure_findings, verdict::verdict};
use crate::report::{Format, Style, render, render_brief};
use crate::score::{Outcome, TestResult, Verdict};

/// Returns the spec of the tiny course's exercise.
pub(super) fn quorum() -> Spec {
    Spec::load("../../tests/gate/course/spec/quorum.json".as_ref()).unwrap()
}

/// Returns the verdict, with its findings, on a submission with these `files` and `results`.
pub(super) fn verdict_of(spec: &Spec, files: &Files, results: Vec<TestResult>) -> Verdict {
    let options = Options {
        profile: sandbox::Profile::Off,
        jobs: 1,
        seed: String::new(),
        shrink: true,
        progress: None,
    };
    let mut verdict = verdict(spec, "ada".as_ref(), &options, |_| Ok(results));
    verdict.findings = failure_findings::findings(&verdict, files);
    verdict
}

pub(super) fn shown(verdict: &Verdict, format: Format) -> String {
    render(std::slice::from_ref(verdict), format, &Style::default())
}

pub(super) fn shown_briefly(verdict: &Verdict) -> String {
    render_brief(std::slice::from_ref(verdict), &Style::default())
}

/// Runs the admission checks on a submission whose contract requires `A` and `f`.
fn checked(text: String) -> Result<Files, Stopped> {
    let files = Files::from([(ROOT_FILE.to_owned(), text)]);
    let contract = "pub struct A; pub fn f(a: u8);";
    on_a_deep_stack(|| {
        let contract = Contract::parse(contract, Path::new("a.contract.rs")).unwrap();
        sources(&Rules::default(), &contract, &files)
    })
    .unwrap()
}

#[test]
fn a_text_that_is_nested_too_deeply_is_refused_with_its_place() {
    let deep = format!(
        "\nfn g() {{ {}1{} }}",
        "(".repeat(20_000),
        ")".repeat(20_000)
    );
    let found = checked(format!("pub struct A;{deep}")).unwrap_err();
    assert_eq!(found.outcome, Outcome::Refused);
    let place = found.findings[0].place.clone().unwrap();
    assert_eq!((place.file.as_str(), place.line), (ROOT_FILE, 2));
}

/// A few lines that stand for millions of parts: they cost no more than others.
#[test]
fn names_that_multiply_are_not_followed_to_the_end() {
    let tuple = |name: &str| format!("({})", format!("{name}, ").repeat(100));
    let aliases: String = (0..8)
        .map(|level| format!("type T{level} = {};\n", tuple(&format!("T{}", level + 1))))
        .collect();
    let found = checked(format!(
        "pub struct A;\n{aliases} type T8 = u8;\npub fn f(a: T0) {{}}"
    ));
    assert_eq!(found.unwrap_err().findings[0].subject, "f");

    let imports: String = (0..300)
        .map(|number| format!("mod m{number} {{ pub(crate) use crate::x::a{number}::x; }}\n"))
        .collect();
    let found = checked(format!(
        "pub struct A;\npub fn f(a: u8) {{ x::x(); }}\n{imports}"
    ));
    assert_eq!(found.unwrap_err().findings[0].subject, "import-maze");
}
