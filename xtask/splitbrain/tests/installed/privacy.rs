//! Tests that the machine's other users cannot read what grading a class leaves behind.

use std::fs;
use std::os::unix::fs::PermissionsExt;

use crate::check;
use crate::school::Namespaces::Allowed;
use crate::school::{RIGHT, School};

const FILES: &str = "gradebook.db all.csv class.html junit.xml feedback.zip";

#[test]
fn new_and_old_files_are_open_to_the_group_only_in_a_setgid_folder() {
    let school = School::new();
    school.write("hw/ada/quorum/src/lib.rs", RIGHT);
    let grade = "umask 002
        splitbrain grade --class hw --csv all.csv --html class.html --junit junit.xml \
            --feedback feedback.zip
        splitbrain grade --class hw --feedback feedback";
    // Earlier releases left everything readable.
    let open_up = format!("chmod -R go+rX {FILES} feedback/* target/grader");
    let share = format!("rm -r {FILES} feedback; chmod g+ws .");

    for (before, expected, forbidden) in [
        ("true", 0o600, "go"),
        (&open_up, 0o600, "go"),
        (&share, 0o660, "o"),
        (&open_up, 0o660, "o"),
    ] {
        let mut shell = school.command(Allowed, "sh");
        shell.args(["-ec", &format!("{before}\n{grade}")]);
        check(&shell.output().unwrap(), 0, "feedback for every student");

        for file in FILES.split(' ') {
            let mode = fs::metadata(school.path(file))
                .unwrap()
                .permissions()
                .mode();
            assert_eq!(mode & 0o777, expected, "{file}, after `{before}`");
        }
        let mut find = school.command(Allowed, "sh");
        let open = format!(
            "find feedback -type f -perm /{forbidden}=rwx; find target/grader -prune -perm /go=rwx"
        );
        let found = find.args(["-ec", &open]).output().unwrap();
        assert!(
            found.status.success() && found.stdout.is_empty(),
            "{found:?}"
        );
    }
}
