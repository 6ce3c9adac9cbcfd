//! Imitates Canvas's file names and gradebook export.

use crate::student::Student;

/// Returns a file's name in the download, where all students' files share one folder.
pub(crate) fn file(student: &Student, late: bool, attachment: usize, name: &str) -> String {
    let letters = student.sortable_name.to_lowercase();
    let letters: String = letters
        .chars()
        .filter(|letter| letter.is_alphanumeric() || *letter == '_')
        .collect();
    let late = if late { "_LATE" } else { "" };
    format!(
        "{letters}{late}_{}_{attachment}_{name}",
        student.canvas_user
    )
}

/// Adds the suffix that Canvas gives a file when it is uploaded a second time.
pub(crate) fn with_reupload_suffix(name: &str) -> String {
    let at = name.find(".tar").or_else(|| name.rfind('.'));
    let (stem, ending) = name.split_at(at.unwrap_or(name.len()));
    format!("{stem}-1{ending}")
}

/// The gradebook with one assignment, before anything is graded.
pub(crate) fn gradebook(students: &[Student], title: &str, assignment: usize) -> String {
    let mut students: Vec<&Student> = students.iter().collect();
    students.sort_by_key(|student| (&student.sortable_name, &student.student_number));
    let column = quoted(&format!("{title} ({assignment})"));
    let header = format!("Student,ID,SIS User ID,SIS Login ID,Section,{column}\n");
    let possible = "    Points Possible,,,,,100.00\n".to_owned();
    let rows = students.into_iter().map(|student| {
        format!(
            "{},{},{},{},Section A,\n",
            quoted(&student.sortable_name),
            student.canvas_user,
            student.student_number,
            student.username
        )
    });
    [header, possible].into_iter().chain(rows).collect()
}

fn quoted(field: &str) -> String {
    if field.contains([',', '"', '\n', '\r']) {
        format!("\"{}\"", field.replace('"', "\"\""))
    } else {
        field.to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::with_reupload_suffix;

    #[test]
    fn the_suffix_goes_before_the_extension() {
        assert_eq!(with_reupload_suffix("lib.rs"), "lib-1.rs");
        assert_eq!(with_reupload_suffix("hand-in.tar.gz"), "hand-in-1.tar.gz");
    }
}
