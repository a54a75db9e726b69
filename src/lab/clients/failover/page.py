"""Keeps docs/clients.md in step with what is tried: its settings are lines of these scripts, its table is what a run has shown."""
import re
import textwrap
from pathlib import Path

HERE = Path(__file__).resolve().parent
PAGE = HERE.parents[3] / "docs/clients.md"


def settings(file: str) -> str:
    """What stands between the marks of a script, or all of a file without marks."""
    text = (HERE / file).read_text()
    marked = re.search(r"^[^\n]*page: begin\n(.*?)^[^\n]*page: end$", text, re.DOTALL | re.MULTILINE)
    return textwrap.dedent(marked[1] if marked else text).strip("\n")


def write_settings() -> None:
    """Behind a comment that names a script stands a block of code: it becomes what the script has."""
    block = re.compile(r"(<!-- settings: (\S+) -->\n```\w*\n).*?^```$", re.DOTALL | re.MULTILINE)
    for page in (PAGE, PAGE.with_name("locks.md")):
        page.write_text(block.sub(lambda found: f"{found[1]}{settings(found[2])}\n```", page.read_text()))


def write_row(row: str) -> None:
    """Puts a row of the table in the place of the one for the same client, or at the end."""
    before, begin, rest = PAGE.read_text().partition("<!-- failover: begin -->\n")
    table, end, after = rest.partition("<!-- failover: end -->")
    rows = table.splitlines()
    client = row.split(" | ")[0] + " |"
    places = [place for place, other in enumerate(rows) if other.startswith(client)]
    if places:
        rows[places[0]] = row
    else:
        rows.append(row)
    PAGE.write_text(before + begin + "\n".join(rows) + "\n" + end + after)


if __name__ == "__main__":
    write_settings()
