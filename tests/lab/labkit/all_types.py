"""Tables with every column type of each server at its edges, and their stored values, by which a copy is judged.

The queries here share nothing with Systole's own. A real number is judged by its 64 bits, text by its bytes, and JSON by the type of each leaf."""
import random
import struct

ENUM = "ENUM('', '2', '1', 'it''s', 'ü')"
SET = "SET(" + ", ".join(f"'m{bit}'" for bit in range(64)) + ")"
UNDERFLOW = "-1e-300 * 1e-300"          # a negative zero on both servers
EVERY_BYTE = "X'" + bytes(range(256)).hex() + "'"
SHAPES = {"POINT": "POINT(0.1 -1e-300)", "LINESTRING": "LINESTRING(0 0, 1.0000000000000002 1)", "POLYGON": "POLYGON((0 0, 1 0, 1 1, 0 0))",
          "MULTIPOINT": "MULTIPOINT(1 1, 2 2)", "MULTILINESTRING": "MULTILINESTRING((0 0, 1 1))", "MULTIPOLYGON": "MULTIPOLYGON(((0 0, 1 0, 1 1, 0 0)))",
          "GEOMETRYCOLLECTION": "GEOMETRYCOLLECTION(POINT(1 1))", "GEOMETRY": "POINT(39 92)"}
LEAVES = ("$", "$.at", "$.day", "$.time", "$.price", "$.ratio", "$.fake", "$.n", '$."a \\"b"[0]', '$."a \\"b"[1].x')


def reals(code: str, count: int) -> list[str]:
    """Returns finite numbers with random bits, always the same ones. `code` is that of the module struct."""
    bits = random.Random(code)
    found = (struct.unpack(code, bits.randbytes(struct.calcsize(code)))[0] for _ in range(2 * count))
    return [f"{number:.17e}" for number in found if abs(number) < float("inf")][:count]


def text(charset: str, *values: str) -> tuple[str, list[str]]:
    return f"VARCHAR(12) CHARACTER SET {charset}", ["''", *(f"_binary X'{value}'" for value in values)]


def integers() -> dict[str, tuple[str, list[str]]]:
    columns = {}
    for name, bits in (("tinyint", 8), ("smallint", 16), ("mediumint", 24), ("int", 32), ("bigint", 64)):
        columns[name] = name, [str(-2 ** (bits - 1)), str(2 ** (bits - 1) - 1)]
        columns[name + "_unsigned"] = name + " UNSIGNED", ["0", str(2 ** bits - 1)]
    return columns


# By name: the type, and the values. Each column also has NULL.
COMMON = {
    **integers(),
    "zerofill": ("INT(5) ZEROFILL", ["7"]),
    "decimal": ("DECIMAL(65, 30)", [f"{'9' * 35}.{'9' * 30}", f"-0.{'0' * 29}1"]),
    "float": ("FLOAT DEFAULT 12345.67", ["12345.67", "1234567", "139.69171", "3.4028234663852886e38", "1.4e-45", UNDERFLOW, "0", *reals("f", 17)]),
    "float_scaled": ("FLOAT(12, 3)", ["123456789.123", "16777.217", "-0.001"]),
    "double": ("DOUBLE", ["1.7976931348623157e308", "-2.2250738585072014e-308", "5e-324", "0.1e0 + 0.2e0", "-1.2345678901234567e-5", UNDERFLOW, *reals("d", 18)]),
    "double_scaled": ("DOUBLE(30, 10)", ["12345678901234567890.1", "0.0000000001"]),
    "bit": ("BIT(1)", ["0", "1"]),
    "bits": ("BIT(64) DEFAULT b'10000000'", ["0x27005C0A0D1A00FF", "0xFFFFFFFFFFFFFFFF"]),
    "date": ("DATE", ["'0000-00-00'", "'2020-00-15'", "'2020-02-31'", "'0001-01-01'", "'9999-12-31'"]),
    "time": ("TIME(6)", ["'-838:59:59'", "'838:59:59'", "'-00:00:00.000001'"]),
    "datetime": ("DATETIME(6)", ["'0000-00-00'", "'2021-04-31 02:30:00'", "'9999-12-31 23:59:59.999999'"]),
    # The two in October are the same time on a clock in central Europe.
    "timestamp": ("TIMESTAMP(6) NULL", ["'0000-00-00'", "'1970-01-01 00:00:01'", "'2020-10-25 00:30:00'", "'2020-10-25 01:30:00'", "'2038-01-19 03:14:07.999999'"]),
    "year": ("YEAR", ["0", "1901", "2000", "2155"]),
    "char": ("CHAR(4) CHARACTER SET utf8mb4 DEFAULT '🍰'", ["''", "' a '", "'NULL'", "'🍰\\0'"]),
    "utf8mb4": text("utf8mb4", "F09F8DB0", "5C275C", "EFBFBF20", "0D0A1A00", "3B0A"),
    "utf8": text("utf8", "EDA080", "E69BB8"),
    "latin1": text("latin1", "818D8F909DFF", "C3A9"),
    "cp1250": text("cp1250", "81839098"),           # bytes without a character in Unicode
    "cp932": text("cp932", "ED40", "FA5C", "835C"),     # the first two are one character in Unicode; the third ends in a backslash
    "sjis": text("sjis", "5C", "815F"),
    "gbk": text("gbk", "BF5C", "A140"),
    "ucs2": text("ucs2", "D800", "0027"),
    "utf16": text("utf16", "D83CDF70"),
    "utf32": text("utf32", "0001F370"),
    "binary": ("BINARY(3)", ["''", "X'200020'"]),
    "varbinary": ("VARBINARY(256) DEFAULT X'FF00FE'", ["''", EVERY_BYTE]),
    **{size + "blob": (size + "BLOB", ["''", "X'00275C'"]) for size in ("tiny", "", "medium")},
    "longblob": ("LONGBLOB", [f"REPEAT({EVERY_BYTE}, 300)"]),
    **{size + "text": (size + "TEXT CHARACTER SET utf8mb4", ["''", "'a\\r\\n-- 🍰 /* '"]) for size in ("tiny", "", "medium", "long")},
    "enum": (ENUM + " CHARACTER SET latin1", ["0", "1", "2", "3", "4", "5"]),
    "set": (SET, ["0", "1", "9223372036854775809", "18446744073709551615"]),
    **{shape.lower(): (shape, [f"ST_GeomFromText('{points}')"]) for shape, points in SHAPES.items()},
}
OF_SERVER = {
    "mariadb": {"json": ("JSON", ["'{\"a\" :  1.10, \"a\": 2}'"]), "inet6": ("INET6", ["'::'", "'::ffff:10.0.0.1'", "'1234:5678::9abc'"]),
                "short_year": ("YEAR(2)", ["1901", "2001", "2155"]), "compressed": ("BLOB COMPRESSED", ["REPEAT('ab', 200)"]),
                "invisible": ("FLOAT INVISIBLE", ["16777215"])},
    "mysql": {"json": ("JSON", [
        "'null'", "'\"2020-01-01\"'", "'[18446744073709551615, -9223372036854775808, true, \"🍰\\\\u0000\", {}]'", "CAST(DATE '2020-01-01' AS JSON)",
        "JSON_OBJECT('price', 1.50)", *(f"JSON_OBJECT('ratio', {number})" for number in reals("d", 8)),
        "JSON_OBJECT('at', TIMESTAMP '2020-01-02 03:04:05.6', 'day', DATE '2020-01-02', 'time', TIME '-03:04:05', 'price', 123456789012345678.90, "
        "'ratio', 0.1e0, 'fake', '2020-99-99', 'n', 7, 'a \"b', JSON_ARRAY('2020-01-02', JSON_OBJECT('x', DATE '1999-12-31', 'y', NULL)))"])},
}
# By the first version that has them.
OF_VERSION = {("mariadb", (10, 10)): {"uuid": ("UUID", ["'123e4567-e89b-12d3-a456-426655440000'"]), "inet4": ("INET4", ["'0.0.0.0'", "'49.50.51.52'"])},
              ("mariadb", (11, 7)): {"vector": ("VECTOR(2)", ["X'AEE64046FFFF7F7F'"])},
              ("mysql", (9, 0)): {"vector": ("VECTOR(2)", ["X'AEE64046FFFF7F7F'"])}}

# A row with the key 0; stored columns that are computed from a FLOAT; and an empty table, whose default no row shows.
FRAME = "id INT AUTO_INCREMENT PRIMARY KEY, {columns}, doubled DOUBLE AS (`float` * 2) STORED, halved DOUBLE AS (`float` / 2) VIRTUAL"
EMPTY = "CREATE TABLE {schema}.no_rows (id INT PRIMARY KEY, price FLOAT NOT NULL DEFAULT 1234567)"
LENIENT = "SET sql_mode = 'ALLOW_INVALID_DATES,NO_AUTO_VALUE_ON_ZERO', time_zone = '+00:00', NAMES utf8mb4"


def columns_of(server: str, version: str) -> dict[str, tuple[str, list[str]]]:
    number = tuple(map(int, version.split(".")[:2]))
    newer = (columns for (name, since), columns in OF_VERSION.items() if name == server and since <= number)
    return {**COMMON, **OF_SERVER[server], **{name: column for columns in newer for name, column in columns.items()}}


def statements(server: str, version: str, schema: str) -> str:
    """Returns the statements that create and fill the tables all_types and no_rows in a schema."""
    columns = columns_of(server, version)
    definitions = ", ".join(f"`{name}` {kind}" for name, (kind, _) in columns.items())
    names = ", ".join(f"`{name}`" for name in columns)
    rows = [f"({row}, " + ", ".join(values[row] if row < len(values) else "NULL" for _, values in columns.values()) + ")"
            for row in range(1 + max(len(values) for _, values in columns.values()))]
    # One row a statement: in a list of rows, a server may give all values of a column one type.
    return "; ".join([LENIENT, f"CREATE TABLE {schema}.all_types ({FRAME.format(columns=definitions)})", EMPTY.format(schema=schema),
                      *(f"INSERT INTO {schema}.all_types (id, {names}) VALUES {row}" for row in rows)])


def stored(server: str, kind: str, column: str) -> str:
    """Returns an expression that shows all that is stored in a column."""
    kind = kind.upper()
    if kind.startswith(("FLOAT", "DOUBLE")):
        return f"HEX(ST_AsBinary(POINT({column}, 0)))"
    if kind.startswith(("ENUM", "SET")):
        return f"CONCAT({column} | 0, ' ', CRC32({column}))"
    if kind == "JSON" and server == "mysql":
        leaves = ", ".join(f"JSON_TYPE(JSON_EXTRACT({column}, _utf8mb4 X'{path.encode().hex()}'))" for path in LEAVES)
        return f"CONCAT_WS(' ', HEX(CAST({column} AS CHAR CHARACTER SET utf8mb4)), {leaves})"
    if kind.startswith("TIMESTAMP"):
        return f"CONCAT({column} IS NULL, ' ', IFNULL(UNIX_TIMESTAMP({column}), 0))"
    if kind == "YEAR(2)":
        return f"YEAR({column})"
    if kind == "LONGBLOB":
        return f"CONCAT(LENGTH({column}), ' ', SHA2({column}, 256))"
    return f"HEX(CAST({column} AS BINARY))"


def queries(server: str, version: str, table: str, empty: str = "") -> dict[str, str]:
    """Returns the queries for the stored values and the defaults of a table like all_types, and for the default of one like no_rows."""
    kinds = {name: kind for name, (kind, _) in columns_of(server, version).items()} | {"doubled": "DOUBLE"}
    values = ", ".join(stored(server, kind, f"`{name}`") for name, kind in kinds.items())
    defaults = ", ".join(stored(server, kind, f"DEFAULT(`{name}`)") for name, kind in kinds.items() if "DEFAULT" in kind)
    found = {"all types": f"SELECT id, {values} FROM {table}", "their defaults": f"SELECT {defaults} FROM {table} WHERE id = 0"}
    if empty:
        found["the default without rows"] = f"SELECT DEFAULT(price) * 1e0 FROM (SELECT price FROM (SELECT 1) AS one LEFT JOIN {empty} ON FALSE LIMIT 1) AS blank"
    return found


def differing(server: str, version: str, found: list[list[str]], wanted: list[list[str]]) -> str:
    """Returns a sentence about the values in which two answers to the query "all types" differ."""
    names = ["id", *columns_of(server, version), "doubled"]
    if [row[0] for row in found] != [row[0] for row in wanted]:
        return f"the rows {[row[0] for row in found]} instead of {[row[0] for row in wanted]}"
    return ", ".join(f"{name} of row {row[0]} is {value} and not {right}"
                     for row, original in zip(found, wanted) for name, value, right in zip(names, row, original) if value != right)
