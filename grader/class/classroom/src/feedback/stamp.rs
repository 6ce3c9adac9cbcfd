//! Writes and reads the stamp, a comment at the end of `feedback.html`. It tells a later run whose
//! feedback this is, and whether it was edited.
//!
//! A separate file would not do, because the folder may contain only what the platform imports.

use std::collections::BTreeSet;

use base64::Engine;
use base64::prelude::BASE64_STANDARD_NO_PAD;
use gradebook::Student;
use platforms::feedback::Feedback;
use platforms::person::IdKind;
use sha2::{Digest, Sha256};

use super::{MARKDOWN, PAGE};

const OPEN: &str = "\n<!-- splitbrain feedback ";
const CLOSE: &str = " -->\n";

/// The students who get the feedback on one submission.
#[derive(Clone)]
pub(super) struct Audience {
    /// A digest for each exercise and each id of a member. Feedback that shares one is for the same
    /// student.
    pub(super) tokens: BTreeSet<String>,
}

impl Audience {
    /// Creates the audience from its `readers`, which list each student once per exercise.
    pub(super) fn new(readers: &[(&str, &Student)]) -> Self {
        let is_group = readers
            .iter()
            .any(|(_, student)| student.key != readers[0].1.key);
        let mut tokens = BTreeSet::new();
        for (exercise, student) in readers {
            let ids = student.person.ids.iter();
            // Other group members could recover a student number from its digest by brute force.
            let ids = ids.filter(|id| !is_group || id.kind != IdKind::StudentNumber);
            tokens.extend(ids.map(|id| digest(&[exercise, &format!("{:?}", id.kind), &id.text])));
            // Include the name, because other gradebooks use the same keys.
            let key = student.key.to_string();
            tokens.insert(digest(&[exercise, &key, &student.person.name]));
        }
        Self { tokens }
    }
}

pub(super) struct Stamp {
    /// A digest of the files as they were written, and of their location.
    pub(super) checksum: String,
    pub(super) tokens: Vec<String>,
    /// Whether both files still have their original contents and location.
    pub(super) is_unchanged: bool,
}

/// Stamps the page of `item`, whose paths will begin with `prefix`. Returns the checksum.
pub(super) fn add(item: &mut Feedback, prefix: &str, audience: &Audience) -> String {
    let text = |name: &str| {
        let file = item.files.iter().find(|(file, _)| file == name);
        String::from_utf8_lossy(file.map_or(&[][..], |(_, bytes)| bytes))
    };
    let checksum = digest(&[prefix, &text(MARKDOWN), &text(PAGE)]);
    let words: Vec<&str> = std::iter::once(&checksum)
        .chain(&audience.tokens)
        .map(String::as_str)
        .collect();
    if let Some((_, page)) = item.files.iter_mut().find(|(file, _)| file == PAGE) {
        page.extend(format!("{OPEN}{}{CLOSE}", words.join(" ")).bytes());
    }
    checksum
}

/// The stamp of the files at `prefix`, if they have one.
pub(super) fn read(prefix: &str, markdown: &str, page: &str) -> Option<Stamp> {
    let (page, stamp) = page.rsplit_once(OPEN)?;
    let (words, after) = stamp.split_once(CLOSE)?;
    let mut words = words.split(' ');
    let checksum = words.next()?;
    Some(Stamp {
        checksum: checksum.to_owned(),
        is_unchanged: checksum == digest(&[prefix, markdown, page]) && after.is_empty(),
        tokens: words.map(str::to_owned).collect(),
    })
}

/// Returns 96 bits of SHA-256 in Base64, whose alphabet cannot end an HTML comment.
pub(super) fn digest(texts: &[&str]) -> String {
    let mut hasher = Sha256::new();
    for text in texts {
        hasher.update((text.len() as u64).to_le_bytes());
        hasher.update(text);
    }
    BASE64_STANDARD_NO_PAD.encode(&hasher.finalize()[..12])
}
