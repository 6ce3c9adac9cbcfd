//! Mutants: wrong versions of the reference that the hidden tests must reject.
//!
//! A mutant is a patch: a header that says what is wrong, then a unified diff against the
//! reference. [`Mutant::load`] reads it, [`fit()`] applies it, and a [`Fit`] becomes source again
//! in two ways: [`splice`] makes the mutated crate, and [`fold()`] puts many mutants into one
//! crate, where the one to run is chosen at run time. [`record()`] writes a patch from a change to
//! the reference.

mod bodies;
mod changes;
mod error;
mod fit;
mod fold;
mod folder;
mod generated;
mod header;
mod misfit;
mod name;
mod outline;
mod outlined;
mod patch;
mod read;
mod reanchor;
mod record;
mod rewrite;
mod stories;
mod survivor;
mod unfinished;
mod walk;

pub use changes::Fit;
pub use error::MutantError;
pub use fit::{fit, fit_all, fit_folder, splice};
pub use fold::fold;
pub use fold::number_at_line;
pub use folder::load_folder;
pub use generated::{
    Candidate, GeneratedMutant, Generation, PROBE, generate, generate_subtle, is_step,
};
pub use header::{Cost, DiesBy};
pub use misfit::Misfit;
pub use name::is_name;
pub use read::Mutant;
pub use reanchor::reanchor;
pub use record::{RecordError, record};
pub use rewrite::with_fields;
pub use stories::{STORIES_FILE, story_mutants};
pub use survivor::{SURVIVORS_FILE, Survivor, SurvivorKind};
pub use unfinished::{leave_unfinished, probe_functions};
