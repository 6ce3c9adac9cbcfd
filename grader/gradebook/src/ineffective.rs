//! Describes settings in `class.toml` that are valid but cannot do what they were written for.

use std::fmt;

use jiff::Zoned;
use platforms::note::excerpt;

/// A setting that has no effect. It is displayed with the cause and with advice.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Ineffective {
    pub(crate) section: Section,
    pub(crate) cause: Cause,
}

/// The part of the file that contains a setting.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Section {
    LateDays,
    /// The late policy of one exercise, or of the whole class.
    Late {
        exercise: Option<String>,
    },
    Extension {
        student: String,
        until: Zoned,
    },
    Final,
    Group(String),
    Column(String),
    Excuse {
        student: String,
    },
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Cause {
    NotAfterDeadline {
        exercise: Option<String>,
        due: Zoned,
    },
    NothingToExtend,
    Superseded {
        until: Zoned,
    },
    NoDeadline,
    NeedsPerDay {
        key: &'static str,
    },
    CappedAtZero,
    CapNeverReached,
    ClosesWithinGrace,
    ClosesBeforePenalty,
    NoPenaltyToWaive,
    NoBonusGroup,
    UnreachableLetter(String),
    OnlyOneItemCounts,
    AllItemsAreBest,
    MinimumIsZero,
    OnlyOneLetter,
    BlanksInBonus,
    ExcusesNothing,
}

impl Section {
    pub(crate) fn because(&self, cause: Cause) -> Ineffective {
        Ineffective {
            section: self.clone(),
            cause,
        }
    }
}

impl fmt::Display for Ineffective {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.section, self.cause)
    }
}

impl fmt::Display for Section {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::LateDays => write!(f, "`late-days`"),
            Self::Late { exercise: None } => write!(f, "[late]"),
            Self::Late {
                exercise: Some(name),
            } => write!(f, "[exercises.{name}.late]"),
            Self::Extension { student, until } => {
                write!(
                    f,
                    "the extension for `{}` until {}",
                    excerpt(student),
                    local_time(until)
                )
            }
            Self::Final => write!(f, "[final]"),
            Self::Group(name) => write!(f, "the group `{}`", excerpt(name)),
            Self::Column(name) => write!(f, "the column `{}`", excerpt(name)),
            Self::Excuse { student } => write!(f, "the excuse for `{}`", excerpt(student)),
        }
    }
}

impl fmt::Display for Cause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match self {
            Self::NotAfterDeadline { exercise, due } => &format!(
                "{} is not due until {}; check both dates, including the year",
                exercise.as_deref().unwrap_or("the first exercise"),
                local_time(due)
            ),
            Self::NothingToExtend => {
                "there is no deadline to extend, so only this student has one; set `due` for \
                 the exercise"
            }
            Self::Superseded { until } => &format!(
                "the same student has another one until {}; check the dates, or remove one",
                local_time(until)
            ),
            Self::NoDeadline => "it applies to no exercise that has a deadline; set `due`",
            Self::NeedsPerDay { key } => &format!("`{key}` needs `per-day` in the same table"),
            Self::CappedAtZero => {
                "`at-most = 0` cancels `per-day`; remove it if the penalty should have no limit"
            }
            Self::CapNeverReached => {
                "submissions close before the penalty reaches `at-most`; check `per-day` and \
                 `closes-after`"
            }
            Self::ClosesWithinGrace => {
                "`closes-after` is shorter than `grace`; check the units of both"
            }
            Self::ClosesBeforePenalty => {
                "submissions close before `per-day` applies; increase `closes-after`, or remove \
                 it if they should never close"
            }
            Self::NoPenaltyToWaive => {
                "no exercise has a daily penalty to waive; set `due`, and `per-day` in [late]"
            }
            Self::NoBonusGroup => "`bonus-needs` applies only to groups with `bonus = true`",
            Self::UnreachableLetter(letter) => &format!(
                "no rounded mark has the letter `{}`; check `letters` and `step`",
                excerpt(letter)
            ),
            Self::OnlyOneItemCounts => {
                "only one item counts, so `weights` changes nothing; use `weight` to set the \
                 group's share of the mark"
            }
            Self::AllItemsAreBest => "`best` keeps all of its items; lower it, or add items",
            Self::MinimumIsZero => "every student reaches `at-least = 0`; raise or remove it",
            Self::OnlyOneLetter => {
                "`at-least` gives the lowest letter, but there is no other; add more `letters`"
            }
            Self::BlanksInBonus => {
                "a blank in a bonus group always counts as missing; remove `blank-is-missing`"
            }
            Self::ExcusesNothing => "`from` is empty; list the exercises, columns or groups",
        };
        f.write_str(text)
    }
}

fn local_time(time: &Zoned) -> impl fmt::Display {
    time.strftime("%Y-%m-%d %H:%M")
}
