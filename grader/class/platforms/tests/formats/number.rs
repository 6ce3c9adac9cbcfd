//! Tests parsing numbers in the spellings of different locales.

use platforms::number::{Number, NumberError};

#[test]
fn every_spelling_with_one_meaning_is_read() {
    let spellings: [(f64, &[&str]); 8] = [
        (
            1080.5,
            &[
                "1080.5",
                "1080,500",
                " +1080.5 ",
                "1,080.50",
                "1.080,50",
                "1 080,5",
                "1\u{a0}080,5",
                "1\u{202f}080.5",
                "1'080.5",
                "1’080,5",
                "1.0805E+03",
                "1,0805e3",
                "108050E-2",
                "١٬٠٨٠٫٥",
                "۱۰۸۰٫۵",
                "१,०८०.५",
                "１，０８０．５",
            ],
        ),
        (1080.0, &["1 080", "1'080", "1_080", "1,080.", "1.080E3"]),
        (
            1_234_567.0,
            &["1,234,567", "1.234.567", "12,34,567", "1 234 567"],
        ),
        (4.5, &["4.5E+00", "45e-1", "04,50", "٤٫٥٠٠"]),
        (0.125, &[".125", ",125", "0,125", "1.25E-1", "0.125 000"]),
        (0.005, &["5e-3"]),
        (-3.0, &["-3", "−3", "\u{200e}-3,0", "- 3"]),
        (0.0, &["0", "-0.00", "0E+00"]),
    ];
    for (expected, texts) in spellings {
        for text in texts {
            let number: Number = text.parse().expect(text);
            assert_eq!(number.to_f64(), expected, "{text}");
            assert_eq!(number.is_negative(), expected < 0.0, "{text}");
            assert_eq!(number.as_thousands(), None, "{text}");
        }
    }
}

#[test]
fn one_separator_before_three_digits_has_two_meanings() {
    for (text, expected) in [
        ("1,080", (1.08, 1080.0)),
        ("1.080", (1.08, 1080.0)),
        ("-999.500", (-999.5, -999_500.0)),
    ] {
        let number: Number = text.parse().unwrap();
        let other = number.as_thousands().expect(text);
        assert_eq!((number.to_f64(), other.to_f64()), expected, "{text}");
    }
}

#[test]
fn any_other_text_is_refused_with_the_reason() {
    let long = "9".repeat(401);
    let refusals: [(NumberError, &[&str]); 3] = [
        (
            NumberError::NotANumber,
            &[
                "", ".", "-", "--3", "3-", "e3", "1e", "1e2.5", "NaN", "inf", "45/60", "4²", "4;5",
                "0x10",
            ],
        ),
        (
            NumberError::Grouping,
            &[
                "1.2.3",
                "4 5",
                "7'5",
                "1,08.5",
                "1080,000.5",
                "0,080.5",
                "1,080,5",
                "1 080,000.5",
                "1.5 5",
                "1,,080",
                "30.10.2026",
            ],
        ),
        (NumberError::TooLong, &["1e999", "1e-999", &long]),
    ];
    for (expected, texts) in refusals {
        for text in texts {
            assert_eq!(text.parse::<Number>(), Err(expected), "{text}");
        }
    }
}
