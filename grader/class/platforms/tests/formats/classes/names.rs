//! Tests that ids are parsed correctly from paths, whatever the students are called.

use proptest::prelude::*;

use super::support::{Fixture, zip_of};

/// Generates names with quotes, emoji, other scripts and the platforms' own separators.
fn name() -> impl Strategy<Value = String> {
    let odd = prop_oneof![
        Just(" - ".to_owned()),
        Just("_".to_owned()),
        Just(".".to_owned()),
        Just("~$".to_owned()),
        Just("_12_".to_owned()),
        Just("2026".to_owned()),
        Just("LATE".to_owned()),
        Just("'\"".to_owned()),
        Just("🦀".to_owned()),
        "[A-Z][a-zé]{0,5}",
        "[А-Яа-я]{1,5}",
        " ",
        "\\PC",
    ];
    prop::collection::vec(odd, 1..6)
        .prop_map(|parts| parts.concat().replace(['/', '\\'], ""))
        // A file that begins like this holds macOS's attributes of another file.
        .prop_filter("an attribute file", |name| {
            name != "." && !name.starts_with("._")
        })
}

fn file() -> impl Strategy<Value = String> {
    "[a-z]{1,4}( - |_|_7_|-)?[a-z]{1,4}\\.(rs|zip)"
}

/// Opens a download with these names, packed and unpacked, and checks the ids and the students' own
/// names for their files.
fn check(names: &[String], ids: &[String], own: &str) -> Result<(), TestCaseError> {
    let files: Vec<(&str, &str)> = names.iter().map(|name| (&**name, "content")).collect();
    for fixture in [Fixture::file(zip_of(&files)), Fixture::folder(&files)] {
        let download = fixture.open().unwrap();
        prop_assert_eq!(&download.left_aside, &[]);
        let mut found = Vec::new();
        for hand_in in &download.hand_ins {
            found.push(hand_in.members[0].ids[0].text.clone());
            prop_assert_eq!(fixture.files_of(hand_in), [format!("{own}: content")]);
        }
        found.sort();
        prop_assert_eq!(&found, ids);
    }
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 48,
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn moodle_ids_survive_any_name(one in name(), other in name(), own in file()) {
        // Moodle replaces underscores in names, since it uses them as separators.
        let of = |name: &str, id| {
            format!("{}_{id}_assignsubmission_file_{own}", name.replace('_', " "))
        };
        check(&[of(&one, 4711), of(&other, 4712)], &["4711".into(), "4712".into()], &own)?;
    }

    #[test]
    fn canvas_ids_survive_any_name(
        one in name(),
        other in name(),
        own in "[a-z]{1,4}_?[a-z]{1,4}\\.rs",
    ) {
        // Canvas reduces a name to lower-case letters and digits.
        let of = |name: &str, id| {
            let name: String = name.chars().filter(|letter| letter.is_alphanumeric()).collect();
            format!("{}_{id}_99017_{own}", name.to_lowercase())
        };
        check(&[of(&one, 812), of(&other, 813)], &["812".into(), "813".into()], &own)?;
    }

    #[test]
    fn brightspace_ids_survive_any_name(one in name(), other in name(), own in file()) {
        let of = |name: &str, id| format!("{id}-80551 - {name} - Oct 5, 2026 1203 PM - {own}");
        check(&[of(&one, 13), of(&other, 14)], &["13-80551".into(), "14-80551".into()], &own)?;
    }

    #[test]
    fn blackboard_usernames_survive_any_assignment_name(one in name(), own in file()) {
        let of = |user: &str| format!("{one}_{user}_attempt_2026-10-05-14-03-22_{own}");
        check(&[of("ada"), of("bo")], &["ada".into(), "bo".into()], &own)?;
    }
}
