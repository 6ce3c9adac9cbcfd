//! Tests that a reasonable guess at a command is answered with the command that works.

use crate::school::{RIGHT, School, WRONG};

#[test]
fn a_guess_is_answered_with_the_right_command() {
    let school = School::new();
    school.write("hw/ada/src/lib.rs", RIGHT);
    school.write("hw/bob/src/lib.rs", WRONG);
    school.write("cy.rs", RIGHT);
    school.write("a.json", "{}");
    for (guess, command) in [
        ("grade quorum cy.rs", "grade quorum --submission cy.rs"),
        ("grade quorum hw/ada", "grade quorum --submission hw/ada"),
        ("grade quorum hw -j 2", "grade quorum --class hw -j 2"),
        ("grade quorum hw/ada hw/bob", "grade quorum --class hw"),
        ("grade quorum --submission hw", "grade quorum --class hw"),
        ("grade hw a.json", "grade --class hw --spec a.json"),
        ("grade --weights=a.json", "grade --spec a.json"),
        ("grade -p quorum", "grade quorum"),
        ("verify crates/quorum", "verify quorum"),
        ("grade --json", "grade --format json"),
        ("grade help", "grade --help"),
        ("verify --all", "verify"),
        ("verify quorum cy.rs", "grade quorum --submission cy.rs"),
        ("verify quorum --spec a.json", "grade quorum --spec a.json"),
        ("mutants quorum cy.rs", "grade quorum --tests cy.rs"),
        ("mutants quorum half-is-a-majority", "mutants quorum"),
        ("export quorum ../ws", "export quorum --to ../ws"),
        (
            "export --to ws class.toml",
            "export --to ws --rules class.toml",
        ),
        ("marks", "grade --final marks.csv"),
        ("final", "grade --final marks.csv"),
        ("grade final", "grade --final marks.csv"),
        ("grade --marks", "grade --final marks.csv"),
        ("feedback", "--class FOLDER --feedback feedback.zip"),
        ("show quorum", "list"),
        ("grade --final a --spec a.json", "FOLDER --spec FILE"),
        ("export --output ws", "export --to ws"),
        ("export quorum a.zip", "export quorum --gradescope a.zip"),
    ] {
        school.check(guess, 2, &format!(" {command}\n"));
    }
    for guess in ["spec", "grade --skip votes", "grade --weights votes=26"] {
        school.check(guess, 2, "To change the weights");
    }
    school.check("grade quorom", 2, "did you mean");
}
