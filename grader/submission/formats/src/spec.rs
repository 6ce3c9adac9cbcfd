//! The data of one exercise: `spec/<exercise>/spec.json`.
//!
//! The types in this module define the file format. `spec/schema.json` is generated from them and
//! checked in.

use std::path::Path;

mod check;
mod error;
mod migrate;
mod model;
mod naming;

pub use error::SpecError;
pub use model::{
    CoveredBy, Credit, Criterion, Deploy, EssentialRule, Limits, Permission, PolicyException,
    Question, Spec,
};

impl Spec {
    /// Reads and checks a spec.
    ///
    /// Fails if the file cannot be read, does not match the format, or breaks a rule, such as that
    /// the points must sum to 100. The [`SpecError`] lists each problem and how to fix it.
    pub fn load(path: &Path) -> Result<Self, SpecError> {
        let text = crate::text::read(path)
            .map_err(|error| SpecError::new(path, vec![format!("cannot be read: {error}")]))?;
        Self::from_json(&text, path)
    }

    /// Parses and checks a spec. `path` is not read, but it must match the crate's name, and it
    /// appears in error messages.
    ///
    /// Fails in the same cases as [`Spec::load`].
    pub fn from_json(text: &str, path: &Path) -> Result<Self, SpecError> {
        let mut spec: Self = crate::json::from_str(text)
            .map_err(|error| SpecError::new(path, vec![format!("is not a valid spec: {error}")]))?;
        migrate::move_tags_to_fields(&mut spec);
        if spec.name.is_empty() {
            spec.name = spec.package.replace('-', "_");
        }
        let mut problems = check::problems(&spec);
        let named_by = match path.parent() {
            Some(folder) if path.ends_with("spec.json") => folder.file_name(),
            _ => path.file_stem(),
        };
        if named_by.is_none_or(|name| name != spec.package.as_str()) {
            problems.push(format!(
                "describes the crate `{0}`; the file must be called {0}.json or {0}/spec.json",
                spec.package
            ));
        }
        if problems.is_empty() {
            Ok(spec)
        } else {
            Err(SpecError::new(path, problems))
        }
    }

    /// The JSON schema of spec files, pretty-printed, as checked in at `spec/schema.json`.
    #[cfg(feature = "schema")]
    pub fn schema_text() -> String {
        let schema = schemars::schema_for!(Self);
        let mut text = serde_json::to_string_pretty(&schema).expect("a schema is JSON");
        text.push('\n');
        text
    }
}

#[cfg(test)]
mod tests;
