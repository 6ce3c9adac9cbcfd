//! Tests whom a submission belongs to, as rosters and groups change.

use std::assert_matches;

use platforms::person::{IdKind, Person};

use super::{attempts_of, handed_in, new_gradebook, record};
use crate::{Contradiction, Delivery, Gradebook, GradebookError, StudentKey};

/// Records one submission by `members`, and returns its owners.
fn deliver(
    book: &mut Gradebook,
    label: &str,
    content: &str,
    members: &[Person],
) -> Vec<StudentKey> {
    let mut one = handed_in(content, 80.0, None);
    one.verdict.submission = label.to_owned();
    one.group = (members.len() > 1).then(|| label.to_owned());
    let delivery = Delivery {
        members,
        handed_in: &[one],
    };
    let entered = book.enter(&[delivery], None, Contradiction::Ask).unwrap();
    assert_eq!(entered.unclear, []);
    entered.owners.into_iter().flatten().collect()
}

/// Returns each student's name and number of attempts.
fn held(book: &Gradebook) -> Vec<(String, usize)> {
    let students = book.students().unwrap().into_iter();
    students
        .map(|student| {
            let own = attempts_of(book, student.key).len();
            (student.person.name, own)
        })
        .collect()
}

#[test]
fn two_records_are_merged_when_a_roster_links_their_ids() {
    let mut book = new_gradebook();
    let by_login = Person::new("", [(IdKind::Username, "ada")]);
    let by_mail = Person::new("Ada Example", [(IdKind::Email, "Ada@Example.org")]);
    let keys = book.enrol(&[by_login, by_mail]).unwrap();
    record(&mut book, keys[0], handed_in("a", 80.0, None));

    let both = [
        (IdKind::Username, "ada"),
        (IdKind::Email, "ada@example.org"),
    ];
    let known = book.enrol(&[Person::new("Ada Example", both)]).unwrap();

    // The record with the email address survives, and inherits the other one's attempt.
    assert_eq!(known, [keys[1]]);
    let students = book.students().unwrap();
    assert_eq!(students.len(), 1);
    assert_eq!(students[0].person.name, "Ada Example");
    assert_eq!(attempts_of(&book, keys[1]).len(), 1);
    assert_eq!(book.student("ADA@example.org").unwrap().key, keys[1]);
    assert_matches!(book.student("bob"), Err(GradebookError::Unknown(_)));
}

#[test]
fn a_roster_replaces_the_placeholders_of_earlier_runs() {
    let mut book = new_gradebook();
    let nameless = [Person::new("ada", [(IdKind::Folder, "ada")])];
    let ada = [Person::new(
        "Ada Example",
        [(IdKind::Email, "ada@example.org")],
    )];

    let key = deliver(&mut book, "ada", "first", &nameless)[0];
    book.correct(key, "quorum", 75.0.into(), "oral exam")
        .unwrap();
    let correction = book.corrections("quorum").unwrap()[&key].clone();
    let key = deliver(&mut book, "ada", "second", &ada)[0];
    assert_eq!(held(&book), [("Ada Example".to_owned(), 1)]);
    assert_eq!(book.corrections("quorum").unwrap()[&key], correction);

    // Bob is known only by his participant number until the names are revealed.
    let number = (IdKind::MoodleParticipant, "53");
    let hidden = [Person::new("53", [number])];
    let bob = [Person::new(
        "Bob Sample",
        [number, (IdKind::Email, "bob@example.org")],
    )];
    deliver(&mut book, "Participant_53", "third", &hidden);
    deliver(&mut book, "Bob_53", "fourth", &bob);
    assert_eq!(held(&book)[1..], [("Bob Sample".to_owned(), 1)]);

    // If a later run has no roster, Ada keeps her submission.
    assert_eq!(deliver(&mut book, "ada", "second", &nameless), [key]);
    assert_eq!(held(&book)[0], ("Ada Example".to_owned(), 1));
}

#[test]
fn only_a_trusted_roster_takes_a_submission_away_from_a_team_member() {
    let mut book = new_gradebook();
    let [ada, bob] = ["ada", "bob"]
        .map(|name| Person::new(name, [(IdKind::Email, &*format!("{name}@example.org"))]));
    let own = |name: &str, attempts| (name.to_owned(), attempts);
    deliver(&mut book, "team1", "first", &[ada.clone(), bob.clone()]);
    assert_eq!(held(&book), [own("ada", 1), own("bob", 1)]);

    // This roster omits Bob, so he is still in the team.
    let members = &[ada];
    deliver(&mut book, "team1", "second", members);
    assert_eq!(held(&book), [own("ada", 2), own("bob", 2)]);

    // This one lists him outside the team.
    let others = [bob];
    let mut again = handed_in("second", 80.0, None);
    again.verdict.submission = "team1".to_owned();
    let handed_in = &[again];
    for (contradiction, disputed, attempts) in [
        (Contradiction::Ask, 1, 2),
        (Contradiction::TrustTheList, 0, 0),
    ] {
        let delivery = Delivery { members, handed_in };
        let entered = book.enter(&[delivery], Some(&others), contradiction);
        assert_eq!(entered.unwrap().disputed.len(), disputed);
        assert_eq!(held(&book), [own("ada", 2), own("bob", attempts)]);
    }
}

#[test]
fn only_a_submission_of_several_students_makes_a_group() {
    let mut book = new_gradebook();
    let people = ["ada", "bob", "cy"].map(|name| Person::new(name, [(IdKind::Username, name)]));
    deliver(&mut book, "Owls", "first", &people[..2]);
    deliver(&mut book, "cy", "second", &people[2..]);
    assert_eq!(book.groups().unwrap(), ["Owls"]);
}
