"""Compares lists whose elements fit each other by a looser rule than equality."""


def fit_in_order(wanted, found, fits):
    return len(wanted) == len(found) and all(map(fits, wanted, found))


def fit_in_any_order(wanted, found, fits):
    """Whether each wanted element has a found one of its own. An earlier one gives way if another fits it, too."""
    owners = {}

    def place(index, tried):
        # Free elements first: among many equal ones, nothing has to give way.
        for candidate in sorted(range(len(found)), key=owners.__contains__):
            if candidate in tried or not fits(wanted[index], found[candidate]):
                continue
            tried.add(candidate)
            if candidate not in owners or place(owners[candidate], tried):
                owners[candidate] = index
                return True
        return False

    return len(wanted) == len(found) and all(place(index, set()) for index in range(len(wanted)))
