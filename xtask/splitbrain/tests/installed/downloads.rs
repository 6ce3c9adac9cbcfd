//! Writes downloads and rosters for the tests of a whole term. All times are in March 2026.

use std::fs;

use jiff::civil::date;

use crate::school::School;

/// Grades the term in the school's own folder.
pub const GRADE: &str = "grade --class class.toml";

/// The code of a submission, and the day on whose evening it was made.
pub type Work = (&'static str, i8);

/// One student in a Moodle assignment.
#[derive(Debug, Clone, Copy, Default)]
pub struct Participant<'a> {
    pub name: &'a str,
    pub work: Option<Work>,
    /// The grade that Moodle shows.
    pub grade: &'a str,
}

impl<'a> Participant<'a> {
    pub fn new(name: &'a str, work: impl Into<Option<Work>>) -> Self {
        Self {
            name,
            work: work.into(),
            grade: "",
        }
    }
}

fn evening(day: i8) -> String {
    let time = date(2026, 3, day).at(20, 0, 0, 0);
    time.strftime("\"%A, %-d %B %Y, %-I:%M %p\"").to_string()
}

impl School {
    /// Replaces the folder `name` and the worksheet `name.csv` with those of a Moodle assignment that is
    /// due at the end of the day `due`, and has 20 points. Each deadline has its own participant numbers.
    pub fn moodle(&self, name: &str, due: i8, class: &[Participant<'_>]) {
        let _ = fs::remove_dir_all(self.path(name));
        let mut sheet = "Identifier,Full name,Email address,Status,Grade,Maximum grade,\
                         Last modified (submission),Last modified (grade),Feedback comments\n"
            .to_owned();
        for student in class {
            let who = student.name;
            let number = i32::from(due) * 1000 + i32::from(who.as_bytes()[0]);
            let (status, submitted) = match student.work {
                Some((code, day)) => {
                    self.write(
                        &format!("{name}/{who}_{number}_assignsubmission_file/src/lib.rs"),
                        code,
                    );
                    let late = if day > due { " - 1 day late" } else { "" };
                    (format!("Submitted for grading{late}"), evening(day))
                }
                None => ("No submission".to_owned(), "-".to_owned()),
            };
            let graded = if student.grade.is_empty() {
                "-".to_owned()
            } else {
                evening(30)
            };
            sheet += &format!(
                "Participant {number},{who},{who}@example.org,{status},{},20.00,{submitted},{graded},\n",
                student.grade
            );
        }
        self.write(&format!("{name}.csv"), &sheet);
    }

    /// Replaces the folder `name` and the roster `name.csv` with the work of these teams. Each has a name
    /// and its members.
    pub fn teams(&self, name: &str, teams: &[(&str, &[&str], Option<Work>)]) {
        let _ = fs::remove_dir_all(self.path(name));
        let mut roster = "name,email,group,submitted at\n".to_owned();
        for (team, members, work) in teams {
            let mut time = String::new();
            if let Some((code, day)) = work {
                self.write(&format!("{name}/{team}/src/lib.rs"), code);
                time = format!("2026-03-{day:02} 20:00");
            }
            for member in *members {
                roster += &format!("{member},{member}@example.org,{team},{time}\n");
            }
        }
        self.write(&format!("{name}.csv"), &roster);
    }

    /// Replaces the first `old` in a file.
    #[track_caller]
    pub fn edit(&self, file: &str, old: &str, new: &str) {
        let text = self.read(file);
        assert!(text.contains(old), "expected {old:?} in:\n{text}");
        self.write(file, &text.replacen(old, new, 1));
    }

    /// Computes the final marks, checks the exit code and the output, and returns each name and mark.
    #[track_caller]
    pub fn final_marks(&self, code: i32, says: &str) -> Vec<String> {
        self.check(&format!("{GRADE} --final"), code, says);
        self.rows("results/marks.csv", &["name", "mark"])
    }
}

/// Returns the rules of a term whose only exercise is `quorum`, in the download `hw`. It is due on the
/// 10th, and the rules end in its section.
pub fn rules() -> String {
    "time-zone = 'UTC'\n[late]\nper-day = 10\n[[final.groups]]\nitems = ['quorum']\n\
     [exercises.quorum]\ndue = 2026-03-10\ndownload = 'hw'\nroster = 'hw.csv'\n"
        .to_owned()
}
