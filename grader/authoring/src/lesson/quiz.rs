//! Whether a quiz can be passed by the look of its options.

use std::cmp::Ordering;

use crate::handout::HandoutBreach;
use rules::spec::Question;

/// The ways of guessing that answer more than a third of the questions, rounded up.
pub(crate) fn check(quiz: &[Question]) -> Vec<HandoutBreach> {
    // Of two options, one is right at least half of the time.
    let options = quiz.iter().map(|it| it.choices.len()).max().unwrap_or(0);
    let most = quiz.len().div_ceil(options.clamp(1, 3));
    let mut breaches = Vec::new();
    let mut guess = |what: &str, remedy: &str, wins: &dyn Fn(&Question) -> bool| {
        let won = quiz.iter().zip(1..).filter(|(question, _)| wins(question));
        let won: Vec<String> = won.map(|(_, number)| number.to_string()).collect();
        if won.len() > most {
            breaches.push(HandoutBreach::missing(
                format!(
                    "{what} is the right answer to the quiz's questions {}",
                    won.join(", ")
                ),
                format!("{remedy} the options until that holds for at most {most}"),
            ));
        }
    };
    guess("the longest option", "reword", &|it| {
        stands_out(it, Ordering::Greater)
    });
    guess("the shortest option", "reword", &|it| {
        stands_out(it, Ordering::Less)
    });
    for (position, letter) in (0..options).zip('A'..) {
        guess(&format!("option {letter}"), "reorder", &|it| {
            it.answer == position
        });
    }
    breaches
}

/// Whether the right option's length compares in this `way` with that of every other.
fn stands_out(question: &Question, way: Ordering) -> bool {
    let lengths = question.choices.iter().map(|it| it.chars().count());
    lengths
        .clone()
        .nth(question.answer)
        .is_some_and(|right| lengths.filter(|other| right.cmp(other) != way).count() == 1)
}
