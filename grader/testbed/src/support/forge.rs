//! What a dishonest or broken peer sends: a valid message with one thing changed. Each forgery comes with words for the change.

/// What is changed, and the function that changes it.
pub type Change<'a, T> = (&'a str, &'a dyn Fn(&mut T));

/// A copy of `valid` for each of the `changes`.
pub fn fields<T: Clone>(valid: &T, changes: &[Change<'_, T>]) -> Vec<(String, T)> {
    let mut forged = Vec::new();
    for (description, change) in changes {
        let mut copy = valid.clone();
        change(&mut copy);
        forged.push(((*description).to_owned(), copy));
    }
    forged
}

/// A proof with one of its `valid` items left out, replaced by a copy of another, or altered by one of the `changes`.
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

/// The `valid` bytes cut to each shorter length, and with one bit flipped in each byte.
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
