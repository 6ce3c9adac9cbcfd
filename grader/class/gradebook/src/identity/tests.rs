use std::assert_matches;

use platforms::person::{IdKind, Person};

use super::{Contradiction, Identity, Student, identify};

const NUMBER: IdKind = IdKind::StudentNumber;
const EMAIL: IdKind = IdKind::Email;
const LOGIN: IdKind = IdKind::GitLogin;

fn known(key: i64, name: &str, ids: &[(IdKind, &str)]) -> Student {
    Student {
        key,
        person: Person::new(name, ids.to_vec()),
        former: Vec::new(),
    }
}

/// Ada, Bob and Cy with numbers and addresses.
fn class() -> [Student; 3] {
    [
        known(1, "Ada Example", &[(NUMBER, "1001"), (EMAIL, "ada@x.org")]),
        known(2, "Bob Sample", &[(NUMBER, "1002"), (EMAIL, "bob@x.org")]),
        known(3, "Cy Test", &[(NUMBER, "1003"), (EMAIL, "cy@x.org")]),
    ]
}

fn same(key: i64) -> Identity {
    Identity::Known(key, Vec::new())
}

#[test]
fn a_login_that_changed_hands_does_not_make_two_students_one() {
    let before = [
        known(1, "Ada Example", &[(EMAIL, "ada@x.org"), (LOGIN, "quick")]),
        known(2, "Bob Sample", &[(EMAIL, "bob@x.org"), (LOGIN, "other")]),
    ];
    let now = [
        Person::new("Ada Example", [(EMAIL, "ada@x.org"), (LOGIN, "ada-e")]),
        Person::new("Bob Sample", [(EMAIL, "bob@x.org"), (LOGIN, "quick")]),
        // A new student takes the login that Bob left.
        Person::new("Cy Test", [(EMAIL, "cy@x.org"), (LOGIN, "other")]),
    ];
    let found = identify(&before, &now, Contradiction::Ask);
    assert_eq!(found, [same(1), same(2), Identity::New(None)]);
}

#[test]
fn a_column_that_was_sorted_alone_is_a_question_for_each_student() {
    let sorted = [
        Person::new("Ada Example", [(NUMBER, "1001"), (EMAIL, "cy@x.org")]),
        Person::new("Bob Sample", [(NUMBER, "1002"), (EMAIL, "ada@x.org")]),
        Person::new("Cy Test", [(NUMBER, "1003"), (EMAIL, "bob@x.org")]),
    ];
    for found in identify(&class(), &sorted, Contradiction::Ask) {
        let Identity::Unclear(why) = found else {
            panic!("{found:?}, expected a question");
        };
        assert!(
            why.contains("correct the roster, or add --trust-roster"),
            "{why}"
        );
    }
    // If the roster is trusted, the names decide.
    let found = identify(&class(), &sorted, Contradiction::TrustTheList);
    assert_eq!(found, [same(1), same(2), same(3)]);
}

#[test]
fn a_new_address_or_name_is_the_same_student_and_another_name_a_question() {
    let now = [
        Person::new("Ada Lovelace", [(NUMBER, "1001"), (EMAIL, "al@x.org")]),
        Person::new("Dan Other", [(NUMBER, "1002"), (EMAIL, "dan@x.org")]),
    ];
    let found = identify(&class(), &now, Contradiction::Ask);
    assert_eq!(found[0], same(1));
    assert_matches!(
        &found[1], Identity::Unclear(why) if why.contains("Bob Sample with the id `1002`")
    );
    let found = identify(&class(), &now, Contradiction::TrustTheList);
    assert_eq!(found[1], same(2));
}

#[test]
fn a_roster_splits_two_students_who_were_wrongly_merged() {
    let both = [
        (NUMBER, "1001"),
        (NUMBER, "1003"),
        (EMAIL, "ada@x.org"),
        (EMAIL, "cy@x.org"),
    ];
    let now = [
        Person::new("Ada Example", [(NUMBER, "1001"), (EMAIL, "ada@x.org")]),
        Person::new("Cy Test", [(NUMBER, "1003"), (EMAIL, "cy@x.org")]),
    ];
    let found = identify(&[known(7, "Cy Test", &both)], &now, Contradiction::Ask);
    assert_eq!(found, [Identity::New(Some(7)), same(7)]);
}

#[test]
fn a_record_with_only_a_login_is_merged_into_its_owners() {
    let before = [
        known(1, "Ada Example", &[(EMAIL, "ada@x.org")]),
        known(2, "quick", &[(LOGIN, "quick")]),
    ];
    let ada = Person::new("Ada Example", [(EMAIL, "ada@x.org"), (LOGIN, "quick")]);
    let found = identify(&before, &[ada], Contradiction::Ask);
    assert_eq!(found, [Identity::Known(1, vec![2])]);
}

#[test]
fn a_folder_or_participant_number_does_not_identify_a_named_student() {
    let before = [known(
        1,
        "Ada Example",
        &[
            (EMAIL, "ada@x.org"),
            (IdKind::Folder, "team1"),
            (IdKind::MoodleParticipant, "53"),
        ],
    )];
    let now = [
        Person::new(
            "Bob Sample",
            [(EMAIL, "bob@x.org"), (IdKind::Folder, "team1")],
        ),
        Person::new("", [(IdKind::MoodleParticipant, "53")]),
    ];
    let found = identify(&before, &now, Contradiction::Ask);
    assert_eq!(found, [Identity::New(None), Identity::New(None)]);
}
