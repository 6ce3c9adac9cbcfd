//! Tests the file formats that learning platforms export and import.

mod classes;
mod grades;
mod number;
mod real_moodle;
mod table;
mod workbooks;
