//! `splitbrain similar`.

use classroom::{Class, similar};
use commands::cli::{OtherWorkArgs, SimilarArgs};
use commands::exit::{Failure, SUCCESS};
use commands::session::Session;
use commands::{Program, output};

use crate::class::{beside, rules, usage_or_setup};

pub fn run(
    arguments: &SimilarArgs,
    other_work: &OtherWorkArgs,
    program: &dyn Program,
) -> Result<u8, Failure> {
    let session = Session::open(program)?;
    let class = Class {
        course: session.course(),
        exercises: &arguments.exercises,
        path: &arguments.class,
        rosters: &arguments.roster,
        rules: &rules(arguments.rules.as_deref(), &arguments.class)?,
        prefix: arguments.prefix.as_deref(),
    };
    let to = arguments
        .to
        .clone()
        .unwrap_or_else(|| beside(class.path, "similarity"));
    let mut others = similar::OtherWork::default();
    others.earlier_terms.clone_from(&other_work.earlier);
    others.reference = other_work.reference;
    let compared = similar::compare_among(&class, &others, &to)
        .map_err(|fault| usage_or_setup(fault.is_usage(), fault))?;
    output::print(&similar::summary(&compared, &to))?;
    Ok(SUCCESS)
}
