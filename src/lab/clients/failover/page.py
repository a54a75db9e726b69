"""Keeps the manual in step with what is tried: its settings are lines of these scripts, its table is what a run has shown."""
import re
import textwrap
from pathlib import Path

HERE = Path(__file__).resolve().parent
PAGE = HERE.parents[3] / "docs/libraries.md"


def settings(file: str) -> str:
    """What stands between the marks of a script, or all of a file without marks."""
    text = (HERE / file).read_text()
    marked = re.search(r"^[^\n]*page: begin\n(.*?)^[^\n]*page: end$", text, re.DOTALL | re.MULTILINE)
    return textwrap.dedent(marked[1] if marked else text).strip("\n")


def recipes() -> dict[str, str]:
    """Returns the blocks of code in docs/libraries.md that the sites run, by the file name in the comment before each block."""
    return dict(re.findall(r"<!-- recipe: (\S+) -->\n```\w*\n(.*?)^```$", PAGE.read_text(), re.DOTALL | re.MULTILINE))


def write_settings() -> None:
    """Behind a comment that names a script stands a block of code: it becomes what the script has."""
    block = re.compile(r"(<!-- settings: (\S+) -->\n```\w*\n).*?^```$", re.DOTALL | re.MULTILINE)
    for page in (PAGE, PAGE.with_name("locks.md"), HERE / "README.md"):
        page.write_text(block.sub(lambda found: f"{found[1]}{settings(found[2])}\n```", page.read_text()))


def write_cell(client: str, column: str, text: str) -> None:
    """Replaces one cell of the table, which must have a row for the client."""
    before, begin, rest = PAGE.read_text().partition("<!-- failover: begin -->\n")
    table, end, after = rest.partition("<!-- failover: end -->")
    rows = [line[2:-2].split(" | ") for line in table.splitlines()]
    {row[0]: row for row in rows}[client][rows[0].index(column)] = text
    PAGE.write_text(before + begin + "".join(f"| {' | '.join(row)} |\n" for row in rows) + end + after)


if __name__ == "__main__":
    write_settings()
