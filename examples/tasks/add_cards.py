# SPDX-License-Identifier: BSL-1.0
"""add_cards.py SERVER TOKEN_FILE TITLE...: adds cards to the board of the team Design."""
import sys
import uuid
import hearsay

with hearsay.Node(server=sys.argv[1], space="team/design", token_file=sys.argv[2]) as node:
    cards = [{"id": str(uuid.uuid4()), "title": each, "column": "To do"} for each in sys.argv[3:]]
    node.document("board").setdefault("cards", []).extend(cards)
    node.sync(2)
