//! Checks that a quiz cannot be passed by looking only at the length or position of its options.

use std::cmp::Ordering;

use formats::spec::Question;

use crate::handout::HandoutBreach;

/// Reports each guessing strategy that answers more than a third of the questions, rounded up.
pub fn check(quiz: &[Question]) -> Vec<HandoutBreach> {
    // With only two options the limit is a half, since one of them must be right that often.
    let options = quiz
        .iter()
        .map(|question| question.choices.len())
        .max()
        .unwrap_or(0);
    let max_wins = quiz.len().div_ceil(options.clamp(1, 3));

    let mut breaches = Vec::new();
    let mut guess = |what: &str, remedy: &str, wins: &dyn Fn(&Question) -> bool| {
        let won = quiz.iter().zip(1..).filter(|(question, _)| wins(question));
        let won: Vec<String> = won.map(|(_, number)| number.to_string()).collect();
        if won.len() > max_wins {
            breaches.push(HandoutBreach::missing(
                format!(
                    "{what} is the right answer to the quiz's questions {}",
                    won.join(", ")
                ),
                format!("{remedy} the options until that holds for at most {max_wins}"),
            ));
        }
    };

    guess("the longest option", "reword", &|question| {
        stands_out(question, Ordering::Greater)
    });
    guess("the shortest option", "reword", &|question| {
        stands_out(question, Ordering::Less)
    });
    for (position, letter) in (0..options).zip('A'..) {
        guess(&format!("option {letter}"), "reorder", &|question| {
            question.answer == position
        });
    }
    breaches
}

/// Returns whether the right option is longer (`Greater`) or shorter (`Less`) than all the others.
fn stands_out(question: &Question, ordering: Ordering) -> bool {
    let mut lengths: Vec<_> = question
        .choices
        .iter()
        .map(|choice| choice.chars().count())
        .collect();
    if question.answer >= lengths.len() {
        return false;
    }
    let right = lengths.remove(question.answer);
    lengths.iter().all(|other| right.cmp(other) == ordering)
}
