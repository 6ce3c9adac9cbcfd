//! The flags for Gradescope, which are added to `export` and `grade`.

use std::path::PathBuf;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Arg, ArgMatches, Args, Command, FromArgMatches};

use verdict::report::gradescope::{Presentation, Visibility};

/// The flags of `export --gradescope`. `grade --format gradescope` has only the flags in `results`.
#[derive(Debug, Clone, Default, Args)]
#[non_exhaustive]
pub struct GradescopeArgs {
    /// The flags that change `results.json`.
    #[command(flatten)]
    pub results: ResultsArgs,
    /// The assignment's timeout on Gradescope, if you have changed it; at most 40 [default: 10]
    #[arg(long, value_name = "MINUTES", value_parser = clap::value_parser!(u16).range(1..))]
    pub timeout: Option<u16>,
    /// Do not name known mistakes in the students' results
    #[arg(long)]
    pub no_diagnosis: bool,
    /// Use your own specs and hidden tests from this folder, as for `grade --overlay`. A workspace gets only the specs
    /// [default: the overlay of the earlier export]
    #[arg(long, value_name = "DIR")]
    pub overlay: Option<PathBuf>,
}

/// The flags that change `results.json`.
#[derive(Debug, Clone, Default, PartialEq, Args)]
#[non_exhaustive]
pub struct ResultsArgs {
    /// The assignment's autograder points; all scores are scaled to them [default: 100]
    #[arg(long, value_name = "POINTS", value_parser = max_points)]
    pub max_points: Option<f64>,
    /// When students see their score and test results. If no test could run, they always see the reason at once [default: visible]
    #[arg(long, value_name = "WHEN", value_parser = visibility())]
    pub visibility: Option<Visibility>,
}

impl ResultsArgs {
    /// Returns the settings that these flags choose, with defaults for the flags that were not given.
    #[must_use]
    pub fn presentation(&self) -> Presentation {
        let mut presentation = Presentation::default();
        presentation.max_points = self.max_points.unwrap_or(presentation.max_points);
        presentation.visibility = self.visibility.unwrap_or(presentation.visibility);
        presentation
    }
}

impl GradescopeArgs {
    /// Adds these flags to the subcommands of `command`.
    pub(super) fn add_to(command: Command) -> Command {
        command.mut_subcommands(|verb| match verb.get_name() {
            "export" => verb.args(flags::<Self>(&["to"])),
            "grade" => verb.args(flags::<ResultsArgs>(&["class", "tests"])),
            _ => verb,
        })
    }

    /// Reads the flags of [`add_to`](Self::add_to) from the `matches` of the whole command line.
    pub(super) fn read(matches: &ArgMatches) -> Result<Self, clap::Error> {
        Ok(match matches.subcommand() {
            Some(("export", matches)) => Self::from_arg_matches(matches)?,
            Some(("grade", matches)) => Self {
                results: ResultsArgs::from_arg_matches(matches)?,
                ..Self::default()
            },
            _ => Self::default(),
        })
    }
}

/// Returns only the flags of `A`. Calling `augment_args` on a subcommand would also replace its description.
fn flags<A: Args>(conflicts: &[&'static str]) -> Vec<Arg> {
    let command = A::augment_args(Command::new("flags"));
    let flags = command.get_arguments().cloned();
    flags
        .map(|flag| match flag.get_id().as_str() {
            // The students' workspace takes it too.
            "overlay" => flag,
            _ => flag
                .help_heading("Gradescope")
                .conflicts_with_all(conflicts),
        })
        .collect()
}

fn max_points(text: &str) -> Result<f64, &'static str> {
    let points = text.parse().ok();
    points
        .filter(|points| (0.01..=1e6).contains(points))
        .ok_or("expected a number from 0.01 to 1000000, such as 25 or 12.5")
}

fn visibility() -> impl TypedValueParser<Value = Visibility> {
    let all = || Visibility::ALL.iter().copied();
    PossibleValuesParser::new(all().map(Visibility::name)).map(move |name| {
        let found = all().find(|visibility| visibility.name() == name);
        found.expect("clap accepts only these names")
    })
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::{GradescopeArgs, Visibility};
    use crate::cli::Cli;

    fn parse(line: &str) -> Result<GradescopeArgs, clap::Error> {
        let command = GradescopeArgs::add_to(Cli::command());
        GradescopeArgs::read(&command.try_get_matches_from(line.split(' '))?)
    }

    #[test]
    fn the_flags_are_read_where_they_have_an_effect_and_refused_elsewhere() {
        for verb in ["export a --gradescope a.zip", "grade --format gradescope"] {
            let line = format!("xtask {verb} --max-points 12.5 --visibility after_due_date");
            let presentation = parse(&line).unwrap().results.presentation();
            assert_eq!(presentation.max_points, 12.5);
            assert_eq!(presentation.visibility, Visibility::AfterDueDate);
        }
        let overlay = parse("xtask export --to a --overlay b").unwrap().overlay;
        assert_eq!(overlay, Some("b".into()));
        for line in [
            "xtask export --to a --timeout 5",
            "xtask grade --class a --max-points 25",
            "xtask export a --gradescope a.zip --max-points 0",
            "xtask export a --gradescope a.zip --max-points nan",
        ] {
            assert!(parse(line).is_err(), "{line}");
        }
    }
}
