//! Recognises the columns of a roster by their headers.

use std::collections::HashMap;
use std::sync::LazyLock;

use crate::names::normalize;
use crate::person::IdKind;

/// What a column holds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Column {
    Id(IdKind),
    /// An id under a generic header such as `id`, whose kind has to be inferred from the cells.
    SomeId,
    Name,
    FirstName,
    LastName,
    Group,
    Repository,
    SubmittedAt,
    Late,
    /// Moodle's submission status, in the user's language.
    Status,
}

/// The known headers for each kind of column, as [`simplify`] returns them. If a table has two
/// columns of one kind, the header that is listed first wins.
const NAMES: [(Column, &str); 16] = [
    (
        Column::Id(IdKind::StudentNumber),
        "studentnumber studentid studentno studentnr studentidnumber sisuserid sisid sid \
         idnumber orgdefinedid universityid matriculationnumber registrationnumber \
         matrikelnummer matrikelnr matriknr matrnr matnr matrikel idnummer numérodétudiant \
         numéroétudiant numerodetudiant numeroetudiant numétudiant noétudiant \
         numérodidentification númerodeestudiante númerodeid matrícula matricula matricola \
         numerodimatricola studienummer studentnummer númerodealuno numeralbumu \
         номерзачетнойкнижки номерстудента",
    ),
    (
        Column::Id(IdKind::Email),
        "email emailaddress mail mailaddress emailadresse mailadresse universityemail \
         studentemail adressedecourriel courriel adressemail adresseemail correo \
         correoelectrónico direccióndecorreo indirizzoemail emailadres epost endereçodeemail \
         адресэлектроннойпочты почта",
    ),
    (
        Column::Id(IdKind::Username),
        "username sisloginid loginid login loginname user userid netid uid account \
         benutzername anmeldename kennung unikennung nutzername benutzerkennung \
         nomdutilisateur nombredeusuario usuario nomeutente gebruikersnaam nomedeutilizador \
         nomedeusuário логин",
    ),
    (
        Column::Id(IdKind::GitLogin),
        "github githubusername githublogin githubuser githubname githubaccount githubhandle \
         githubid gitlab gitlabusername gitlablogin gitlogin gitusername gituser git \
         githubbenutzername githubkonto",
    ),
    (
        Column::Id(IdKind::CanvasUser),
        "canvasid canvasuserid canvasuser",
    ),
    (
        Column::Id(IdKind::MoodleParticipant),
        "participant participantnumber participantid moodleparticipant",
    ),
    (
        Column::Id(IdKind::Folder),
        "folder foldername ordner handin submissionid dossier carpeta",
    ),
    (
        Column::SomeId,
        "id identifier rosteridentifier studentidentifier nr number nummer",
    ),
    (
        Column::Name,
        "name fullname studentname student displayname vollständigername nomcomplet \
         nombrecompleto nomecompleto nomecognome volledigenaam nameofstudent полноеимя фио",
    ),
    (
        Column::FirstName,
        "firstname givenname forename first vorname prénom prenom nombre nome voornaam имя",
    ),
    (
        Column::LastName,
        "lastname surname familyname last nachname familienname nom nomdefamille apellidos \
         apellido apellidoss cognome achternaam apelido sobrenome фамилия",
    ),
    (
        Column::Group,
        "group groupname team teamname gruppe groupe grupo gruppo groep équipe equipe equipo \
         squadra arbeitsgruppe группа",
    ),
    (Column::Repository, "studentrepositoryname repository"),
    (
        Column::SubmittedAt,
        "handedin handedinat submittedat submissiontime submissiondate submitted timesubmitted \
         submissiontimestamp turnedin lastmodifiedsubmission abgegebenam abgegeben abgabezeit \
         abgabezeitpunkt abgabedatum zuletztgeändertabgabe dernièremodificationtravailremis \
         remisle datederemise entregado últimamodificaciónentrega últimamodificacióndelaentrega \
         fechadeentrega ultimamodificaçãoenvio últimamodificaçãosubmissão ultimamodificaconsegna \
         consegnato ingeleverd",
    ),
    (
        Column::Late,
        "late islate latenesshms lateness verspätet zuspät enretard retard tarde inritardo \
         telaat",
    ),
    (
        Column::Status,
        "status statut estado estatus stato ステータス 状态 état состояние статус",
    ),
];

/// Reduces a name to lower-case letters and digits, for comparison.
pub(super) fn simplify(name: &str) -> String {
    normalize(name)
        .chars()
        .filter(|letter| letter.is_alphanumeric())
        .flat_map(char::to_lowercase)
        .collect()
}

/// Returns the kind of column that `header` names, and its rank in [`NAMES`]. Lower is better.
fn classify(header: &str) -> Option<(Column, usize)> {
    /// A longer cell cannot be a header, and is not worth normalising.
    const MAX_NAME_LEN: usize = 200;
    static BY_NAME: LazyLock<HashMap<&str, (Column, usize)>> = LazyLock::new(|| {
        let names = NAMES.iter().flat_map(|&(column, names)| {
            let ranked = names.split(' ').enumerate();
            ranked.map(move |(rank, name)| (name, (column, rank)))
        });
        names.collect()
    });
    if header.len() > MAX_NAME_LEN {
        return None;
    }
    BY_NAME.get(simplify(header).as_str()).copied()
}

/// Returns the index of the best column of the given kind.
pub(super) fn find(headers: &[String], column: Column) -> Option<usize> {
    let ranked = headers.iter().enumerate();
    let ranked = ranked.filter_map(|(at, header)| {
        let (kind, rank) = classify(header)?;
        (kind == column).then_some((rank, at))
    });
    ranked.min().map(|(_, at)| at)
}

/// Checks whether a row is a roster's header. It must name an id and, unless that is its only cell,
/// at least one other known column.
pub(super) fn is_header(cells: &[String]) -> bool {
    let named = cells.iter().filter_map(|cell| classify(cell));
    let kinds: Vec<Column> = named.map(|(kind, _)| kind).collect();
    let is_id = |kind: &Column| matches!(kind, Column::Id(_) | Column::SomeId);
    let filled = cells.iter().filter(|cell| !cell.is_empty()).count();
    kinds.iter().any(is_id) && (filled == 1 || kinds.len() > 1)
}

/// Checks for Canvas's gradebook, in which `ID` means Canvas's user number.
pub(super) fn is_canvas(headers: &[String]) -> bool {
    let has = |name: &str| headers.iter().any(|header| simplify(header) == name);
    has("id") && has("section") && (has("student") || has("lastname") && has("firstname"))
}

/// What a kind of id is called in messages.
pub(super) fn kind_name(kind: IdKind) -> &'static str {
    match kind {
        IdKind::StudentNumber => "student number",
        IdKind::Email => "email address",
        IdKind::Username => "username",
        IdKind::CanvasUser => "Canvas user number",
        IdKind::GitLogin => "login at the code host",
        IdKind::MoodleParticipant => "participant number",
        IdKind::Folder => "folder",
    }
}
