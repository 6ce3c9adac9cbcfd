//! The two sides of a comparison: one file, compiled once for the reference and once for the
//! submission.
//!
//! The macros expand in the hidden tests, and name nothing that a submission can define:
//! `reference` is the name that `hidden/mod.rs` imports, which the grader binds to a library with a
//! random name.

/// Declares the modules `reference_side` and `submission_side` in a file of `hidden/`. Both include
/// the same files, in which `api` is the crate of that side.
///
/// | Call | Effect |
/// |---|---|
/// | `sides!("clocks_side.rs")` | private modules |
/// | `sides!(pub(super) "clocks_side.rs")` | modules that other files can use |
/// | `sides!("messages.rs", "replica_side.rs")` | several files in each module |
/// | `sides!("values_side.rs", with world)` | `world` is the same side of `hidden/world.rs` |
/// | `sides!(#[allow(dead_code)] "log_side.rs")` | an attribute for the reference's module only |
///
/// Call it in a file beside `mod.rs`, which must have the line `use ::your_crate as reference;`.
#[macro_export]
macro_rules! sides {
    (
        $(#[$attribute:meta])* $(pub($scope:tt))? $($file:literal),+ $(, with $shared:ident)?
    ) => {
        $(#[$attribute])*
        $(pub($scope))? mod reference_side {
            use super::super::reference as api;
            $(use super::super::$shared::reference_side as $shared;)?
            $(::core::include!($file);)+
        }

        $(pub($scope))? mod submission_side {
            use crate as api;
            $(use super::super::$shared::submission_side as $shared;)?
            $(::core::include!($file);)+
        }
    };
}

/// [`compare`](crate::compare()) with [`lockstep`](crate::lockstep), for the modules of [`sides!`]:
/// `compare_sides!("clocks", 300, calls, Clocks::new())` builds a `Clocks` of each side for each
/// list of calls.
#[macro_export]
macro_rules! compare_sides {
    ($($arguments:tt)+) => {
        $crate::compare_sides_by!(lockstep, $($arguments)+)
    };
}

/// Like [`compare_sides!`], but with [`lockstep_bounds`](crate::lockstep_bounds): for essential
/// rules.
#[macro_export]
macro_rules! compare_bounds {
    ($($arguments:tt)+) => {
        $crate::compare_sides_by!(lockstep_bounds, $($arguments)+)
    };
}

#[doc(hidden)]
#[macro_export]
macro_rules! compare_sides_by {
    (
        $lockstep:ident, $name:expr, $sequences:expr, $calls:expr,
        $side:ident $(:: $new:ident ($($argument:expr),*))? $(,)?
    ) => {
        $crate::compare($name, $sequences, $calls, move |calls| {
            let mut reference = reference_side::$side $(::$new($($argument),*))?;
            let mut submission = submission_side::$side $(::$new($($argument),*))?;
            $crate::$lockstep(calls, &mut reference, &mut submission)
        })
    };
}
