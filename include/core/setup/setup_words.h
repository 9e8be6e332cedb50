/* setup_words.h - command lines as lists of words, for setup.c and setup_answers.c. */
#pragma once

#include <stddef.h>

#include "base/error.h"
#include "base/str.h"
#include "core/setup/setup.h"

/* Each word of a text with blanks between them; "": none. */
void words_add(struct words *words, const char *text);
/* As it is, blanks included. */
void words_add_one(struct words *words, const char *word);
/* Appends a word that the list then owns. */
void words_take(struct words *words, char *word);
/* Those from this one on. */
void words_copy(struct words *words, const struct words *from, size_t first);
/* The first that begins like this; NULL: none does. */
const char *words_find(const struct words *words, const char *prefix);
/* As people type them: between separators, and with quotes where a word has some in it. -1: a quote is not closed. */
[[nodiscard]] int words_split(const char *text, const char *separators, struct words *ret, struct error *err);
/* The value of a word like password=...; NULL: it is no secret. */
const char *word_secret(const char *word);
/* In quotes, where a shell needs them. The caller frees. */
char *word_quoted(const char *word);
/* As the value of an attribute. The caller frees. */
char *word_as_xml(const char *text);
void words_clear(struct words *words);

/* As a shell reads it, folded. The caller frees. */
char *command_text(const struct command_line *line);
/* The same for people, with stars for the passwords that are hidden. The caller frees. */
char *command_shown(const struct command_line *line);
/* Returns the words with blanks between them. The caller frees. */
char *words_joined(const struct words *words);
/* Returns a copy of an action's environment in which these parameters, NAME=VALUE, take precedence. The caller clears. */
struct words parameters_over(char *const *env, const struct words *parameters);
/* Returns the value of the first line "key=value" that a script has printed; NULL if there is none, or it is empty. The caller frees. */
char *line_value(const char *text, const char *key);
