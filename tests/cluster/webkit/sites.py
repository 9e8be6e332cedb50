"""MediaWiki and WordPress under PHP's own web server, in the client's network. Each has one page, to which an edit appends a word."""
import contextlib
import os
import re
import subprocess
import threading
import time
import urllib.parse
import xml.parsers.expat
import xmlrpc.client

from suite import Broken, LabError, check
from labkit import unpacked
from labkit.install import install
from labkit.shell import read_text, run, write_text

PACKAGES = ["mediawiki", "mediawiki-classes", "wordpress", "wordpress-theme-twentytwentythree", "zabbix-server-mysql"]
PASSWORD = "Only-in-the-lab-1"


def packages():
    """Installs PHP, and returns the applications' /usr/share."""
    install(["curl", "php-cli", "php-intl", "php-mbstring", "php-mysql", "php-xml"])
    return unpacked.ensure(PACKAGES) + "/usr/share"


def account(name):
    """Returns the statements that make a schema and its ordinary account."""
    return (f"CREATE DATABASE {name} CHARSET utf8mb4 COLLATE utf8mb4_bin; CREATE USER {name} IDENTIFIED BY '{PASSWORD}'; "
            f"GRANT ALL ON {name}.* TO {name}")


def as_account(lab, name, statements):
    """Runs statements through the virtual IP. Returns the client's Result."""
    return lab.client([lab.flavour.client, "--no-defaults", "-h", lab.vip, "-u", name, "-p" + PASSWORD, name], stdin=statements, timeout=600)


class Site:
    name, port, page, settings = "", 0, "", ""

    def __init__(self, lab):
        self.lab, self.home, self.url = lab, f"{lab.shared}/{self.name}", f"http://127.0.0.1:{self.port}"
        self.begun, self.confirmed, self.error = {}, {}, ""      # the times of the edits, by their words
        os.mkdir(self.home)

    def serve(self, root, *environment):
        with open(self.home + "/php.log", "w", encoding="utf-8") as log:
            self.lab.client_popen(["env", *environment, "php", "-dopcache.revalidate_freq=0", "-dsendmail_path=/bin/true", "-dmax_execution_time=0",
                                   "-S", f"127.0.0.1:{self.port}", "-t", root], stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.lab.wait_until(lambda: "started" in (said := read_text(self.home + "/php.log")) or said, 30, "PHP to listen")

    def request(self, path, body=None):
        post = ["--data-binary", "@-"] if body else []
        return self.lab.client(["curl", "-sSL", "--noproxy", "*", "-HExpect:", *post, self.url + path], stdin=body, timeout=180, check=True).stdout

    def words(self):
        """Returns the edits that a visitor sees."""
        page = self.request(self.page)
        found = set(re.findall(r"\bword\d+\b", page))
        check(found, f"{self.name} shows no edit: {page[-1000:]}")
        return found

    def use_socket(self, socket):
        write_text(self.home + self.settings, read_text(self.home + self.settings).replace(self.lab.vip, "localhost:" + socket))

    def append(self, word):
        raise NotImplementedError

    def edit_until(self, stop):
        while not stop.wait(0.3):
            word = f"word{len(self.begun)}"
            self.begun[word] = time.time()
            try:
                self.append(word)
                self.confirmed[word] = time.time()
            except (Broken, LabError, xmlrpc.client.Error, xml.parsers.expat.ExpatError) as error:
                self.error = str(error)

    def wait_for_edits(self):
        wanted = len(self.confirmed) + 2
        self.lab.wait_until(lambda: len(self.confirmed) >= wanted or self.error, 90, f"{self.name} to confirm edits")


class MediaWiki(Site):
    name, port, page, settings = "wiki", 8001, "/index.php?title=Diary&action=render", "/LocalSettings.php"

    def install(self):
        root, settings = packages() + "/mediawiki", self.home + self.settings
        self.lab.client(["php", root + "/maintenance/install.php", "--dbserver", self.lab.vip, "--dbname", self.name, "--dbuser", self.name,
                         "--dbpass", PASSWORD, "--server", self.url, "--scriptpath", "", "--confpath", self.home, "--pass", PASSWORD, "Lab", "admin"],
                        timeout=600, check=True)
        write_text(settings, read_text(settings) + f"$wgCacheDirectory = $wgTmpDirectory = '{self.home}'; $wgDBerrorLog = '{self.home}/dberror.log';\n"
                                                   "$wgDebugLogGroups = $wgRateLimits = []; $wgShowExceptionDetails = true; $wgPingback = false;\n")
        self.serve(root, "MW_CONFIG_FILE=" + settings)

    def append(self, word):
        answer = self.request("/api.php", urllib.parse.urlencode({"action": "edit", "format": "json", "title": "Diary", "appendtext": " " + word, "token": "+\\"}))
        check('"result":"Success"' in answer, answer[:1000])


class WordPress(Site):
    name, port, page, settings = "blog", 8002, "/?p=1", "/wp-config.php"

    def install(self):
        run(["cp", "-a", packages() + "/wordpress/.", self.home])
        write_text(self.home + self.settings, f"""<?php
const DB_NAME = '{self.name}', DB_USER = '{self.name}', DB_PASSWORD = '{PASSWORD}', DB_HOST = '{self.lab.vip}', DISABLE_WP_CRON = true;
$table_prefix = 'wp_';
$wp_filter['pre_http_request'][10][] = ['function' => fn() => new WP_Error('lab', 'no requests to others'), 'accepted_args' => 0];
require_once ABSPATH . 'wp-settings.php';
""")
        self.serve(self.home)
        answer = self.request("/wp-admin/install.php?step=2", urllib.parse.urlencode({
            "weblog_title": "Lab", "user_name": "admin", "admin_password": PASSWORD, "admin_password2": PASSWORD, "admin_email": "admin@site.test"}))
        check("Success!" in answer and "database error" not in answer, answer[-2000:])

    def call(self, method, argument):
        return xmlrpc.client.loads(self.request("/xmlrpc.php", xmlrpc.client.dumps((1, "admin", PASSWORD, 1, argument), method)))[0][0]

    def append(self, word):
        text = self.call("wp.getPost", ["post_content"])["post_content"]
        check(self.call("wp.editPost", {"post_content": f"{text} {word}"}) is True, "the edit was refused")


@contextlib.contextmanager
def editing(sites):
    """Edits the sites' pages from before the block until after it."""
    stop = threading.Event()
    editors = [threading.Thread(target=site.edit_until, args=(stop,), daemon=True) for site in sites]
    for editor in editors:
        editor.start()
    try:
        for site in sites:
            site.wait_for_edits()
        yield
        for site in sites:
            site.wait_for_edits()
    finally:
        stop.set()
        for editor in editors:
            editor.join()
