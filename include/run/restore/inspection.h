/* inspection.h - finds out what a replay must know of a transaction before it applies it. */
#pragma once

#include "run/restore/omitting.h"

struct traits {
	bool needed;  /* it has a statement, or rows that are not left out */
	bool masked;  /* it has rows that are left out */
	bool fragile; /* a kill of the server could leave a part of it */
	bool has_statement; /* other than those that begin and end it, and savepoints */
	bool redefines;	    /* it may change the definition of a table */
	bool drops_temporary;
	bool crosses; /* see selection_is_crossed() */
};

/* Inspects the transaction that was read last from a piece, and updates the list of the temporary tables that may be open. */
[[nodiscard]] int transaction_inspect(const struct opened_piece *piece, const struct omitting *omitting, struct names *temporaries,
				      struct traits *ret, struct error *err);
