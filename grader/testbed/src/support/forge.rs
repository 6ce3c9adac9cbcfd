//! Imitates a dishonest or broken peer by changing one thing in a valid message. Each forgery comes
//! with a description of the change.

/// The description of a change, and the function that makes it.
pub type Change<'a, T> = (&'a str, &'a dyn Fn(&mut T));

/// Applies each of the `changes` to its own copy of `valid`.
pub fn fields<T: Clone>(valid: &T, changes: &[Change<'_, T>]) -> Vec<(String, T)> {
    let mut forged = Vec::new();
    for (description, change) in changes {
        let mut copy = valid.clone();
        change(&mut copy);
        forged.push(((*description).to_owned(), copy));
    }
    forged
}

/// Returns every variant of the list `valid` in which one item is omitted, replaced by another, or
/// altered by one of the `changes`.
pub fn items<T: Clone>(valid: &[T], changes: &[Change<'_, T>]) -> Vec<(String, Vec<T>)> {
    let mut forged = Vec::new();
    for (index, item) in valid.iter().enumerate() {
        let with = |by: &[T]| [&valid[..index], by, &valid[index + 1..]].concat();
        forged.push((format!("item {index} left out"), with(&[])));
        for other in (0..valid.len()).filter(|other| *other != index) {
            let description = format!("item {index} replaced by item {other}");
            forged.push((description, with(&valid[other..=other])));
        }
        for (description, changed) in fields(item, changes) {
            forged.push((format!("item {index} with {description}"), with(&[changed])));
        }
    }
    forged
}

/// Returns every truncation of `valid`, and for each byte a copy with one of its bits flipped.
#[must_use]
pub fn bytes(valid: &[u8]) -> Vec<(String, Vec<u8>)> {
    let mut forged = Vec::new();
    for index in 0..valid.len() {
        forged.push((format!("cut to {index} bytes"), valid[..index].to_vec()));
        let mut flipped = valid.to_vec();
        flipped[index] ^= 1 << (index % 8);
        forged.push((format!("a bit flipped in byte {index}"), flipped));
    }
    forged
}
