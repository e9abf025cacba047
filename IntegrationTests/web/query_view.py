"""What people do in the query view, and what they see there."""

from dataclasses import dataclass
from xml.etree import ElementTree

from playwright.sync_api import expect


@dataclass
class Node:
    """A node as it is drawn."""

    x: float
    y: float
    radius: float
    caption: str = ""


def write(page, text):
    """Replaces what the editor holds, as by pasting."""
    page.get_by_label("Statement").focus()
    page.keyboard.press("Control+a")
    page.keyboard.insert_text(text)


def run(page, text, button="Run"):
    write(page, text)
    page.get_by_role("button", name=button, exact=True).click()


def editor_lines(page):
    return page.locator(".editor .CodeMirror-line")


def latest(page):
    """The result at the top."""
    return page.get_by_role("region", name="Result", exact=True).first


def picture_at_rest(page):
    picture = latest(page).get_by_label("Graph", exact=True)
    expect(picture).to_have_attribute("aria-busy", "false", timeout=120_000)
    return picture


def exported(page, kind):
    """The bytes of the file that the latest result saves."""
    latest(page).get_by_text("Export").click()
    with page.expect_download() as download:
        latest(page).get_by_role("button", name=kind).click()
    return download.value.path().read_bytes()


def drawing(page):
    """The picture's nodes once they rest, from the drawing that the page saves."""
    picture_at_rest(page)
    nodes = []
    for element in ElementTree.fromstring(exported(page, "SVG")):
        if element.tag.endswith("circle"):
            nodes.append(Node(*(float(element.get(name)) for name in ("cx", "cy", "r"))))
        elif element.tag.endswith("text") and nodes:
            nodes[-1].caption = f"{nodes[-1].caption} {element.text}".strip()
    return nodes
