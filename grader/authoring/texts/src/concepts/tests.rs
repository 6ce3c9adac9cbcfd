use formats::spec::Criterion;
use formats::spec::{CoveredBy, Spec};
use test_support::files::Folder;
use test_support::fixtures::{assert_messages, quorum_spec};

use super::{Concepts, check, table};

fn spec(package: &str, rows: &[(&str, &[&str])]) -> Spec {
    let model = quorum_spec();
    let criterion = |(name, concepts): &(&str, &[&str])| Criterion {
        name: (*name).to_owned(),
        concepts: concepts.iter().map(ToString::to_string).collect(),
        ..model.criteria[0].clone()
    };
    Spec {
        id: "EX99".to_owned(),
        package: package.to_owned(),
        criteria: rows.iter().map(criterion).collect(),
        ..quorum_spec()
    }
}

fn covering(mut spec: Spec, concept: &str, exercise: &str) -> Spec {
    let [concept, exercise] = [concept, exercise].map(str::to_owned);
    spec.covered_by.push(CoveredBy {
        concept,
        exercise,
        reason: "no API".to_owned(),
    });
    spec
}

fn concepts(json: &str) -> Result<Concepts, String> {
    let folder = Folder::with(&[("concepts.json", json)]);
    Concepts::load(&folder.join("concepts.json")).map_err(|error| error.to_string())
}

#[track_caller]
fn check_messages(spec: &Spec, codes: &[&str], expect: &[&str]) {
    let codes: Vec<String> = codes.iter().map(|code| (*code).to_owned()).collect();
    assert_messages(&check(spec, &codes, &["clock", "raft"]), expect);
}

#[test]
fn codes_that_are_bound_or_covered_are_not_mentioned() {
    let clock = spec("clock", &[("ticks", &["1.a", "1.b"]), ("order", &["1.b"])]);
    check_messages(&covering(clock, "1.c", "raft"), &["1.a", "1.b", "1.c"], &[]);
}

#[test]
fn a_code_that_nothing_binds_is_named() {
    check_messages(
        &spec("clock", &[("ticks", &["1.a"])]),
        &["1.a", "1.b"],
        &["binds `1.b`"],
    );
}

#[test]
fn a_criterion_binds_known_codes_once() {
    let clock = spec("clock", &[("ticks", &["1.a", "1.x"])]);
    check_messages(&clock, &["1.a"], &["`ticks` binds `1.x`"]);
    check_messages(
        &spec("clock", &[("ticks", &["1.a", "1.a"])]),
        &["1.a"],
        &["twice"],
    );
}

#[test]
fn an_exercise_without_codes_in_the_plan_may_bind_its_own() {
    check_messages(&spec("clock", &[("ticks", &["5.2.11.a"])]), &[], &[]);
}

#[test]
fn only_another_exercise_of_the_plan_covers_a_code() {
    for (code, exercise, codes, expected) in [
        ("1.b", "paxos", &["1.a", "1.b"][..], "`paxos` covers"),
        ("1.b", "clock", &["1.a", "1.b"], "`clock` covers"),
        ("1.a", "raft", &["1.a"], "both bound by a criterion"),
        ("9.z", "raft", &["1.a"], "not one of the codes"),
    ] {
        let clock = spec("clock", &[("ticks", &["1.a"])]);
        check_messages(&covering(clock, code, exercise), codes, &[expected]);
    }
}

#[test]
fn a_file_of_another_shape_or_with_a_code_twice_is_refused() {
    assert!(concepts("[]").unwrap_err().contains("concepts.json"));
    assert!(
        concepts(r#"{"clock": ["1.a", "1.a"]}"#)
            .unwrap_err()
            .contains("`1.a` twice")
    );
}

#[test]
fn the_table_names_the_criteria_of_each_code_and_counts_each_code_once() {
    let concepts = concepts(
        r#"{"clock": ["1.a", "1.b", "1.c", "1.d"], "raft": ["1.a", "2.a"], "paxos": ["3.aa"]}"#,
    )
    .unwrap();
    let clock = spec("clock", &[("ticks", &["1.a"]), ("order", &["1.a", "1.b"])]);
    let clock = covering(clock, "1.c", "raft");
    let own = spec("own", &[("all", &["9.z"])]);
    let printed = table(&concepts, &[clock.clone(), own.clone()], &[clock, own]);
    assert_eq!(
        printed,
        "EX99  clock\n  1.a  ticks, order\n  1.b  order\n  1.c  covered by raft\n  1.d  NOT BOUND\n\
         \nEX99  own\n  9.z  all\n\
         \n6 codes: 2 bound, 1 covered elsewhere, 2 not yet written, 1 NOT BOUND\n"
    );
}

#[test]
fn the_table_keeps_to_eighty_columns() {
    let names: Vec<String> = (0..20).map(|index| format!("criterion {index}")).collect();
    let rows: Vec<(&str, &[&str])> = names
        .iter()
        .map(|name| (name.as_str(), &["5.4.15.ab"][..]))
        .collect();
    let printed = table(&Concepts::default(), &[spec("clock", &rows)], &[]);
    assert!(
        printed.lines().all(|line| line.chars().count() <= 80),
        "{printed}"
    );
    assert!(
        names
            .iter()
            .all(|name| printed.contains(name.rsplit(' ').next().unwrap()))
    );
}
