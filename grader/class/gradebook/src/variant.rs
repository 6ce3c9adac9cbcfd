//! Turns a variant of an enum into the text that is stored for it.

/// Returns the serde name of a unit variant, which both reports and the gradebook use.
pub(crate) fn variant_name(variant: impl serde::Serialize) -> String {
    let word = serde_json::to_value(variant).expect("a variant is a word");
    word.as_str().expect("a variant is a word").to_owned()
}
