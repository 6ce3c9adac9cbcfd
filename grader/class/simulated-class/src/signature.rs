//! Adds comments that make each student's sources unique.

use source::Files;

use crate::mistakes::LIBRARY;
use crate::random::Random;
use crate::student::Student;

/// Returns a header comment that identifies the student.
pub(crate) fn signature(student: &Student, random: &mut Random) -> String {
    let Student {
        name,
        student_number: number,
        email,
        username,
        ..
    } = student;
    match random.below(6) {
        0 => format!("// {name}, {number}"),
        1 => format!("// Author: {name} <{email}>"),
        2 => format!("// Student number: {number}"),
        3 => format!("// {username}, second attempt"),
        4 => format!("// (c) 2026 {email}"),
        _ => format!("// {number} {name}, group 3"),
    }
}

/// Remarks that people leave in their code.
const REMARKS: &[&str] = &[
    "// TODO: tidy this up.",
    "// Asked about this in the lab: it is meant to be so.",
    "// Works. Do not touch!",
    "// I tried it the other way round first, that was slower.",
    "// see lecture 4, slide 23",
];

/// Prepends the signature to `lib.rs`, or to all files if `everywhere` is set, and sometimes
/// appends a remark.
pub(crate) fn sign(files: &mut Files, signature: &str, everywhere: bool, random: &mut Random) {
    for (path, text) in files.iter_mut() {
        if everywhere || path == LIBRARY {
            text.insert_str(0, &format!("{signature}\n\n"));
        }
        if path == LIBRARY && random.happens(40) {
            text.push_str(&format!("\n{}\n", random.one_of(REMARKS)));
        }
    }
}
